package io.lynse.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the completion script in bash. */
class CompletionCommandIT {

    /** Calls the registered function as readline does, for the words in the arguments. */
    private static final String COMPLETE =
            """
            source "$0"
            function=$(complete -p lynse | sed -E 's/.* -F ([^ ]+) .*/\\1/')
            COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)) COMP_LINE="$*"
            COMP_POINT=${#COMP_LINE}
            "$function"
            printf '%s\\n' "${COMPREPLY[@]}"
            """;

    private Path script;

    @BeforeEach
    void generate(@TempDir Path directory) throws IOException {
        var out = new StringWriter();
        CommandLine line = LynseMain.commandLine().setOut(new PrintWriter(out));
        assertThat(line.execute("completion", "bash")).isZero();
        script = Files.writeString(directory.resolve("lynse.bash"), out.toString());
    }

    @Test
    void completesEveryCommand() throws Exception {
        assertThat(complete("")).containsAll(LynseMain.commandLine().getSubcommands().keySet());
    }

    @ParameterizedTest
    @CsvSource({
        "sta, status",
        "cluster switch, switchover",
        "cluster drain --no, --no-wait",
        "status --ch, --check",
        "search d/c --output j, json",
        "completion z, zsh"
    })
    void completesSubcommandsOptionsAndValues(String typed, String expected) throws Exception {
        assertThat(complete(typed.split(" "))).containsExactly(expected);
    }

    private List<String> complete(String... words) throws Exception {
        var command = new ArrayList<>(List.of("bash", "-c", COMPLETE, script.toString(), "lynse"));
        command.addAll(List.of(words));
        Process bash = new ProcessBuilder(command).start();
        String output = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(bash.waitFor()).isZero();
        return output.lines().map(String::strip).toList();
    }
}
