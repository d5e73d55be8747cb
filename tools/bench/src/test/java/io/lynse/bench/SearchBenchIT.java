package io.lynse.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;

class SearchBenchIT {

    private final StringWriter output = new StringWriter();

    @TempDir Path directory;

    @Test
    void printsOneRowForEachFilterAndReusesTheIndex() {
        assertThat(run("--filter=share=10")).isZero();
        assertThat(run("--filter=section=libs")).isZero();

        assertThat(output.toString().lines().filter(line -> line.startsWith("Built"))).hasSize(1);
        assertThat(output.toString().lines().filter(line -> line.contains("%")))
                .hasSize(4)
                .allSatisfy(line ->
                        assertThat(Double.parseDouble(line.split("\\|", -1)[3]))
                                .isBetween(0.9, 1.0));
    }

    @Test
    void findsASmallerBeamForALowerRecall() {
        assertThat(run("--recall=0.5,1")).isZero();

        var rows =
                output.toString()
                        .lines()
                        .filter(line -> line.contains("%"))
                        .map(line -> line.split(" *\\| *", -1))
                        .toList();
        assertThat(rows.getFirst()[6]).isEqualTo("16");
        assertThat(rows.getLast()[3]).isEqualTo("1.0000");
    }

    @Test
    void rejectsAFilterWithoutMatches() {
        assertThat(run("--filter=share=2")).isEqualTo(CommandLine.ExitCode.USAGE);
    }

    private int run(String option) {
        return new CommandLine(new SearchBenchCommand())
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(new StringWriter()))
                .execute(
                        "--data=../../samples/debian-packages",
                        "--directory=" + directory,
                        "--seconds=0",
                        "--queries=20",
                        option);
    }
}
