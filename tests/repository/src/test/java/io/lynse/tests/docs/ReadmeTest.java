package io.lynse.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that the files, modules and classes that the main documents mention exist. */
class ReadmeTest {

    private static final Pattern PROGRAM =
            Pattern.compile(
                    "(?:^|[\\s`(])((?:bin|docker|samples|lynse-[a-z-]+|tests|tools|\\.ci)/[\\w./-]+)");

    private static final Pattern CLASS_NAME =
            Pattern.compile(
                    "[`/]([A-Z][a-z]+(?:[A-Z][A-Za-z0-9]*)+|Applier|Pipeline|Checkpoints)[.`]");

    /** By file suffix, the pattern that finds the names that a file defines. */
    private static final Map<String, Pattern> DEFINITIONS =
            Map.of(
                    ".java",
                            Pattern.compile(
                                    "\\b(?:class |interface |record |enum |NAME = \""
                                            + "|import [a-z0-9.]+)([A-Z]\\w+)"),
                    ".proto", Pattern.compile("\\b(?:message|service|rpc|enum) ([A-Z]\\w+)"),
                    ".tla", Pattern.compile("\\b([A-Z]\\w+)"),
                    ".cfg", Pattern.compile("\\b([A-Z]\\w+)"));

    static Stream<Path> documents() throws IOException {
        return Stream.of(
                        "README.md",
                        "ARCHITECTURE.md",
                        "CONTRIBUTING.md",
                        "docs/development/nightly-tests.md",
                        "docs/development/recipes.md",
                        "docs/development/release.md")
                .map(Repository.root()::resolve);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("documents")
    void mentionedFilesExist(Path document) throws IOException {
        String text = Files.readString(document);
        List<String> mentioned =
                matches(PROGRAM, text)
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
    void packagesInTheArchitectureExist() throws IOException {
        String table =
                Files.readString(Repository.root().resolve("ARCHITECTURE.md"))
                        .split("\n## Where to find it\n", -1)[1]
                        .split("\n## ", -1)[0];
        List<String> packages =
                matches(Pattern.compile("(?m)^\\|[^|]+\\|([^|]+)\\|"), table)
                        .flatMap(cell -> matches(Pattern.compile("`([a-z0-9.]+)`"), cell))
                        .toList();
        List<Path> descriptions = RepositoryFiles.endingWith("package-info.java");

        assertThat(packages).hasSizeGreaterThan(20);
        assertThat(packages)
                .filteredOn(name -> {
                    String file = name.replace('.', '/') + "/package-info.java";
                    return descriptions.stream()
                            .noneMatch(each -> each.endsWith("io/lynse/" + file));
                })
                .isEmpty();
    }

    @Test
    void indexLinksToEveryPageOfTheManual() throws IOException {
        Path docs = Repository.root().resolve("docs");
        String index = Files.readString(docs.resolve("README.md"));

        assertThat(RepositoryFiles.endingWith(".md"))
                .filteredOn(page -> page.startsWith(docs) && !page.endsWith("README.md"))
                .isNotEmpty()
                .filteredOn(page -> !index.contains("](" + docs.relativize(page) + ")"))
                .isEmpty();
    }

    @Test
    void bothCommandsOfTheReadmeExist() throws IOException {
        assertThat(Files.readString(Repository.root().resolve("README.md")))
                .contains("`bin/lynse demo`", "`./mvnw verify`");
        assertThat(Repository.root().resolve("bin/lynse")).isExecutable();
        assertThat(Repository.root().resolve("mvnw")).isExecutable();
        assertThat(Files.readAllLines(Repository.root().resolve(".ci/run")))
                .as("a step of CI runs the README's test command, with all checks")
                .anyMatch(line -> line.matches(" *step '[^']+' \\./mvnw verify -Pfull .*"));
    }

    /** These documents name classes and tests, so a rename must update them. */
    @Test
    void classesMentionedInDevelopersDocumentsExist() throws IOException {
        var text =
                new StringBuilder(Files.readString(Repository.root().resolve("ARCHITECTURE.md")));
        text.append(Files.readString(Repository.root().resolve("CONTRIBUTING.md")));
        for (Path document : RepositoryFiles.endingWith(".md")) {
            if (document.startsWith(Repository.root().resolve("docs/internals"))
                    || document.startsWith(Repository.root().resolve("docs/development"))) {
                text.append(Files.readString(document));
            }
        }
        List<String> mentioned = matches(CLASS_NAME, text.toString()).distinct().toList();
        Set<String> known = definedNames();

        assertThat(mentioned).hasSizeGreaterThan(20);
        assertThat(mentioned).filteredOn(name -> !known.contains(name)).isEmpty();
    }

    /**
     * Returns the types that the Java sources declare or import, the Lucene format names, the gRPC
     * messages and calls, and the modules and operators of the TLA+ model.
     */
    private static Set<String> definedNames() throws IOException {
        var names = new HashSet<String>();
        for (var entry : DEFINITIONS.entrySet()) {
            for (Path file : RepositoryFiles.endingWith(entry.getKey())) {
                names.add(file.getFileName().toString().replace(entry.getKey(), ""));
                matches(entry.getValue(), Files.readString(file)).forEach(names::add);
            }
        }
        return names;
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
