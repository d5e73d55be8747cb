package io.lynse.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.version.ProductVersion;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;

class LynseMainTest {

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void helpNamesEveryCommand() {
        assertThat(run("--help")).isZero();
        assertThat(out.toString())
                .contains("server", "serve,", "demo", "status", "bench", "LYNSE_JAVA_OPTS");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void printsTheVersion() {
        assertThat(run("--version")).isZero();
        assertThat(out.toString().lines()).containsExactly(ProductVersion.line());
    }

    @Test
    void demoHelpNamesItsOptions() {
        assertThat(run("demo", "--help")).isZero();
        assertThat(out.toString()).contains("--once", "--data", "--port", "7637");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "destroy              | Unmatched argument at index 0: 'destroy'",
                "demo --twice         | Unknown option: '--twice'",
                "demo --port x        | Invalid value for option '--port'",
                "demo --port          | Missing required parameter for option '--port'",
                "status --url         | Missing required parameter for option '--url'",
                "demo extra           | Unmatched argument at index 1: 'extra'",
            })
    void usageErrorExitsWith2AndNamesTheProblem(String arguments, String expected) {
        assertThat(run(arguments.split(" "))).isEqualTo(2);
        assertThat(err.toString()).contains(expected);
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void missingCommandIsAUsageError() {
        assertThat(run()).isEqualTo(2);
        assertThat(err.toString()).contains("no command given", "demo");
    }

    @Test
    void servePointsToTheLauncher() {
        assertThat(run("serve", "--port", "7638")).isEqualTo(1);
        assertThat(err.toString()).contains("bin/lynse serve --port 7638").doesNotContain("\tat ");
    }

    @Test
    void serverPointsToTheLauncher() {
        assertThat(run("server", "--config", "node.yaml")).isEqualTo(1);
        assertThat(err.toString()).contains("bin/lynse server --config node.yaml");
    }

    @Test
    void benchPointsToTheLauncher() {
        assertThat(run("bench", "engine", "--json")).isEqualTo(1);
        assertThat(err.toString())
                .contains("bin/lynse bench engine --json")
                .doesNotContain("\tat ");
    }

    @Test
    void aCommandHasTheSameHelpWithoutTheOtherCommands() {
        Map<String, CommandLine> all = LynseMain.commandLine().getSubcommands();

        all.forEach((name, command) ->
                assertThat(LynseMain.commandLine(name).getSubcommands())
                        .extractingByKey(name)
                        .returns(command.getUsageMessage(), CommandLine::getUsageMessage));
        assertThat(LynseMain.commandLine("status").getSubcommands()).containsOnlyKeys("status");
        assertThat(LynseMain.commandLine("help").getSubcommands()).hasSameSizeAs(all);
    }

    private int run(String... arguments) {
        CommandLine line = LynseMain.commandLine(arguments);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(arguments);
    }
}
