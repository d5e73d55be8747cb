package io.lynse.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Checks that every {@code lynse} command and flag in the manual and in a message exists. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CommandLinesTest {

    /**
     * These can appear without their program. Add a flag only if a command line would not help the
     * reader.
     */
    private static final Set<String> NOT_OURS =
            Set.of(
                    "--add-modules", // java
                    "--http1", // curl
                    "--set", // helm
                    "--reuse-values", // helm
                    "--reset-then-reuse-values", // helm
                    "--keep-empty", // LogQL
                    "--strict", // LogQL
                    "--mirror", // samples/debian-packages
                    "--model", // samples/embedding-server
                    "--alerts-alertmanager", // a prefix that AlertSettings completes
                    "--alerts-webhook", // a prefix that AlertSettings completes
                    "--query-max-joins"); // the example of a new setting in CONTRIBUTING.md

    private static final String JAVA = "(?!tests/).*/src/main/java/.*\\.java";
    private static final String RESOURCES = "(?!tests/).*/src/main/resources/.*";
    private static final Pattern CSS_PROPERTY = Pattern.compile("(--[a-z0-9-]+):");

    private final List<Path> repository = RepositoryFiles.endingWith("");
    private final KnownCommands known = KnownCommands.read(files(JAVA));

    CommandLinesTest() throws IOException, ReflectiveOperationException {}

    @Test
    void theManualNamesOnlyExistingCommandsAndFlags() throws IOException {
        assertValid(".*\\.md", Passages::ofMarkdown, NOT_OURS);
    }

    @Test
    void messagesNameOnlyExistingCommandsAndFlags() throws IOException {
        String startsQdrant = "tools/bench/.*/LocalServers\\.java";
        assertValid("(?!" + startsQdrant + ")" + JAVA, Passages::ofJava, NOT_OURS);
        assertValid(
                startsQdrant,
                Passages::ofJava,
                Set.of("--bootstrap", "--disable-telemetry", "--uri"));
        assertValid("bin/(lynse|.*\\.sh)", Passages::ofShell, NOT_OURS);
    }

    /** Covers the chart's notes and alerts, the sample configurations and the systemd units. */
    @Test
    void deploymentFilesNameOnlyExistingCommandsAndFlags() throws IOException {
        assertValid(
                "helm/.*\\.(txt|yaml|tpl|json)|tools/release/src/dist/.*",
                Passages::ofTemplate,
                NOT_OURS);
    }

    @Test
    void theConsoleAndTheApiDescriptionNameOnlyExistingCommandsAndFlags() throws IOException {
        var properties = new ArrayList<String>();
        for (Path sheet : files(RESOURCES + "\\.css")) {
            CSS_PROPERTY
                    .matcher(Files.readString(sheet))
                    .results()
                    .forEach(property -> properties.add(property.group(1)));
        }
        assertValid(RESOURCES + "\\.(js|html|yaml)", Passages::ofLines, Set.copyOf(properties));
    }

    @ParameterizedTest
    @CsvSource(
            delimiterString = "=>",
            quoteCharacter = '^',
            textBlock =
                    """
                    Raise `--max-concurrent-queries`.                   => no command has --max-concurrent-queries
                    Raise --max-concurrent-queries.                     => no command has --max-concurrent-queries
                    Set the `--ssl-*` flags.                            => no command has --ssl-*
                    Run `lynse stats`.                                  => lynse has no command stats
                    Run `bin/lynse cluster~promote`.                    => lynse cluster has no command promote
                    Run `lynse metadata repair`.                        => lynse metadata has no command repair
                    Run `lynse status --data-dir d`.                    => lynse status has no --data-dir
                    Run `lynse serve --check`.                          => lynse serve has no --check
                    Run `lynse prepare --help`.                         => lynse prepare has no --help
                    Run `lynse status -Z`.                              => lynse status has no -Z
                    Run `lynse COMMAND --uri=x`.                        => no command has --uri
                    ```bash~A=1 bin/lynse query 'a | b' \\~ --port 1~``` => lynse query has no --port
                    ```bash~curl --silent x | lynse ingest --silent~``` => lynse ingest has no --silent
                    ```~ExecStart=/opt/lynse/bin/lynse server --cfg~``` => lynse server has no --cfg
                    `docker run --rm lynse-node:dev --prot 1`           => no command has --prot
                    """)
    void findsAMistakeInADocument(String text, String problem) {
        assertThat(problems(Passages.ofMarkdown(text.replace('~', '\n'))))
                .singleElement()
                .asString()
                .startsWith(problem + ":");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Raise `--query-max-concurrent`, or set the `--tls-*` flags.",
                "`lynse run --port 1`, `lynse prepare lynse-node` and `lynse backup list"
                        + " --offline`",
                "`lynse backup restore b --from-copy d server --config a.yaml`",
                "`helm install lynse helm/lynse --namespace lynse --atomic`, where `--atomic` is"
                        + " optional"
            })
    void acceptsACorrectDocument(String text) {
        assertThat(problems(Passages.ofMarkdown(text))).isEmpty();
    }

    @Test
    void findsMistakesInConcatenatedLiteralsButNotInComments() {
        String source =
                """
                char quote = '"'; // "--in-a-comment"
                fail("too many queries; raise --max-" // --in-a-comment
                        + "concurrent-queries, or --query-max-"
                        + "concurrent");
                fail("run lynse cluster drain " + node.name() + " --data-dir d, or set --port");
                """;
        assertThat(problems(Passages.ofJava(source)))
                .containsExactly(
                        "lynse cluster drain has no --data-dir: run lynse cluster drain *"
                                + " --data-dir d",
                        "no command has --max-concurrent-queries: raise --max-concurrent-queries");
    }

    @Test
    void findsAMistakeInAMessageOfAScript() {
        assertThat(
                        problems(
                                Passages.ofShell(
                                        "[ -f x ] || fail \"x is missing: run bin/lynse build\"")))
                .containsExactly("lynse has no command build: run bin/lynse build");
    }

    @Test
    void findsMistakesInTheTextAndTheActionsOfATemplate() {
        String template = "lynse status --uri {{ .Values.url }}{{ fail \"set --no-such-flag\" }}";
        assertThat(problems(Passages.ofTemplate(template)))
                .containsExactly(
                        "lynse status has no --uri: lynse status --uri **",
                        "no command has --no-such-flag: set --no-such-flag");
    }

    private List<String> problems(List<String> passages) {
        return CommandChecker.problems(known, passages, NOT_OURS);
    }

    private void assertValid(
            String paths, Function<String, List<String>> passages, Set<String> allowed)
            throws IOException {
        var problems = new ArrayList<String>();
        for (Path file : files(paths)) {
            for (String problem :
                    CommandChecker.problems(
                            known, passages.apply(Files.readString(file)), allowed)) {
                problems.add(Repository.root().relativize(file) + ": " + problem);
            }
        }
        assertThat(problems).withFailMessage(() -> String.join("\n", problems)).isEmpty();
    }

    private List<Path> files(String regex) {
        Path root = Repository.root();
        Pattern pattern = Pattern.compile(regex);
        List<Path> files =
                repository.stream()
                        .filter(file -> pattern.matcher(root.relativize(file).toString()).matches())
                        .toList();
        assertThat(files).as(regex).isNotEmpty();
        return files;
    }
}
