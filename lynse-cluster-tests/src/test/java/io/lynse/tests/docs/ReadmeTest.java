package io.lynse.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.stream.Collectors.toSet;

import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that the files, modules and classes that the main documents mention exist. */
class ReadmeTest {

    private static final Pattern LINK = Pattern.compile("]\\((?!https?:|#|mailto:)([^)#\\s]+)");
    private static final Pattern PROGRAM =
            Pattern.compile("(?:^|[\\s`(])((?:bin|docker|samples|lynse-[a-z-]+|\\.ci)/[\\w./-]+)");

    static Stream<Path> documents() throws IOException {
        return Stream.of("README.md", "ARCHITECTURE.md", "CONTRIBUTING.md")
                .map(Repository.root()::resolve);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("documents")
    void mentionedFilesExist(Path document) throws IOException {
        String text = Files.readString(document);
        List<String> mentioned =
                Stream.concat(matches(LINK, text), matches(PROGRAM, text))
                        // In a/.../b, only a can be checked.
                        .map(name -> name.replaceAll("/\\.\\.\\./.*", "").replaceAll("[./]+$", ""))
                        .distinct()
                        .toList();

        assertThat(mentioned)
                .isNotEmpty()
                .allSatisfy(name -> assertThat(Repository.root().resolve(name)).exists());
    }

    @Test
    void architectureListsEveryModule() throws IOException {
        String architecture = Files.readString(Repository.root().resolve("ARCHITECTURE.md"));
        List<String> modules =
                matches(
                                Pattern.compile("<module>([^<]+)</module>"),
                                Files.readString(Repository.root().resolve("pom.xml")))
                        .toList();

        assertThat(modules)
                .hasSizeGreaterThan(5)
                .allSatisfy(module -> assertThat(architecture).contains(module));
    }

    @Test
    void bothCommandsOfTheReadmeExist() throws IOException {
        assertThat(Files.readString(Repository.root().resolve("README.md")))
                .contains("bin/lynse demo", "mvn verify");
        assertThat(Repository.root().resolve("bin/lynse")).isExecutable();
        assertThat(Files.readString(Repository.root().resolve(".ci/run")))
                .as("CI runs the test command that the README gives")
                .contains("mvn verify");
    }

    /** The table of invariants names classes and tests, so a rename must update it. */
    @Test
    void classesMentionedInArchitectureExist() throws IOException {
        String architecture =
                Files.readString(Repository.root().resolve("ARCHITECTURE.md"))
                        + Files.readString(
                                Repository.root().resolve("docs/internals/replication.md"));
        List<String> mentioned =
                matches(
                                Pattern.compile(
                                        "[`/]([A-Z][a-z]+(?:[A-Z][A-Za-z0-9]*)+|Applier|Pipeline|Checkpoints)[.`]"),
                                architecture)
                        .distinct()
                        .toList();
        Set<String> classes;
        try (Stream<Path> files = Files.walk(Repository.root())) {
            classes =
                    files.map(file -> file.getFileName().toString())
                            .filter(name -> name.endsWith(".java"))
                            .map(name -> name.replace(".java", ""))
                            .collect(toSet());
        }

        assertThat(mentioned)
                .hasSizeGreaterThan(20)
                .allSatisfy(name -> assertThat(classes).contains(name));
    }

    private static Stream<String> matches(Pattern pattern, String text) {
        return pattern
                .matcher(text)
                .results()
                .map((MatchResult match) -> match.group(1))
                .toList()
                .stream();
    }
}
