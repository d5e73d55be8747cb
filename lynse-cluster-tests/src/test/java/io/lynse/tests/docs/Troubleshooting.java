package io.lynse.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;

import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The table in {@code docs/operations/troubleshooting.md}. A test that provokes a symptom calls
 * {@link #assertDocumented} with the product's output, which ensures that operators find the exact
 * message on the page. {@link TroubleshootingTest} checks that every row has such a test.
 */
public final class Troubleshooting {

    private static final int COLUMNS = 4;
    private static final String ELLIPSIS = "...";

    private Troubleshooting() {}

    /**
     * Asserts that the output contains the message that the page quotes for a symptom.
     *
     * @param symptom the first column of the row
     */
    public static void assertDocumented(String symptom, String output) throws IOException {
        String message = messages().getOrDefault(symptom, "");
        assertThat(message).as("a row '%s' in the troubleshooting table", symptom).isNotEmpty();
        String pattern =
                Stream.of(message.split(Pattern.quote(ELLIPSIS)))
                        .map(Pattern::quote)
                        .collect(Collectors.joining(".+?"));
        assertThat(output)
                .as("the documented message for '%s'", symptom)
                .containsPattern(Pattern.compile(pattern, Pattern.DOTALL));
    }

    /** Returns the quoted messages by symptom. */
    static Map<String, String> messages() throws IOException {
        List<String> rows =
                Files.readAllLines(Repository.root().resolve("docs/operations/troubleshooting.md"))
                        .stream()
                        .filter(line -> line.startsWith("| "))
                        .skip(1)
                        .toList();
        var messages = new LinkedHashMap<String, String>();
        for (String row : rows) {
            String[] cells = row.substring(1).split("\\|");
            assertThat(cells).as(row).hasSize(COLUMNS).noneMatch(String::isBlank);
            assertThat(cells[1].strip()).as("one message in %s", row).matches("`[^`]+`");
            messages.put(cells[0].strip(), cells[1].strip().replace("`", ""));
        }
        return messages;
    }
}
