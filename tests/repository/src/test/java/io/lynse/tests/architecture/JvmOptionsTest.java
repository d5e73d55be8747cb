package io.lynse.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks {@code bin/jvm.options}. The JVM silently ignores a compiler command that matches no
 * method.
 */
class JvmOptionsTest {
    private static final Pattern COMMAND =
            Pattern.compile("-XX:CompileCommand=\\w+,([^:]+)::([^,]+).*");

    @Test
    void everyNamedClassAndMethodExists() throws IOException {
        assertThat(options()).isNotEmpty().noneMatch(JvmOptionsTest::namesMissingCode);
    }

    @Test
    void detectsARenamedClassOrMethod() {
        assertThat(namesMissingCode("-XX:CompileCommand=inline,java.lang.String::length"))
                .isFalse();
        assertThat(namesMissingCode("-XX:CompileCommand=inline,java.lang.String::size")).isTrue();
        assertThat(namesMissingCode("-XX:CompileCommand=inline,java.lang.Text::length")).isTrue();
    }

    @Test
    void addressRandomizationStaysOn() throws IOException {
        assertThat(options()).noneMatch(option -> option.contains("ArchiveRelocationMode"));
    }

    private static List<String> options() throws IOException {
        return Files.readAllLines(Repository.root().resolve("bin/jvm.options")).stream()
                .filter(line -> line.startsWith("-"))
                .toList();
    }

    /** A wildcard counts as missing, because it would hide a rename. */
    private static boolean namesMissingCode(String option) {
        if (!option.startsWith("-XX:CompileCommand=") || option.endsWith("=quiet")) return false;
        Matcher command = COMMAND.matcher(option);
        if (!command.matches()) return true;
        try {
            Class<?> type =
                    Class.forName(command.group(1), false, JvmOptionsTest.class.getClassLoader());
            return Arrays.stream(type.getDeclaredMethods())
                    .noneMatch(method -> method.getName().equals(command.group(2)));
        } catch (ClassNotFoundException missing) {
            return true;
        }
    }
}
