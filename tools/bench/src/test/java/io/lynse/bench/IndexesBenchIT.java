package io.lynse.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import picocli.CommandLine;

import java.io.PrintWriter;
import java.io.StringWriter;

class IndexesBenchIT {

    private final StringWriter output = new StringWriter();

    @Test
    void printsOneRowForEachMode() {
        assertThat(
                        run(
                                "--data=../../samples/debian-packages",
                                "--seconds=0",
                                "--modes=FLAT-IP-RABITQ,IVF-IP"))
                .isZero();

        assertThat(output.toString().lines().skip(2).map(line -> line.split("\\|", -1)))
                .hasSize(2)
                .allSatisfy(cells -> {
                    assertThat(Double.parseDouble(cells[2])).isBetween(0.95, 1.0);
                    assertThat(Double.parseDouble(cells[6])).isPositive();
                });
    }

    @Test
    void rejectsAnUnknownMode() {
        assertThat(run("--modes=FLAT-IP,TREE-IP")).isEqualTo(CommandLine.ExitCode.USAGE);
    }

    private int run(String... arguments) {
        return new CommandLine(new IndexesBenchCommand())
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(new StringWriter()))
                .execute(arguments);
    }
}
