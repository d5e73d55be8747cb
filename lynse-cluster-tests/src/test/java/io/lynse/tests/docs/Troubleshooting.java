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
 * The table of {@code docs/operations/troubleshooting.md}. Whichever test provokes a symptom calls {@link #assertTold} with what the product said then,
 * so that operators find its very words on the page. {@link TroubleshootingTest} looks that no row is without such a test.
 */
public final class Troubleshooting {

    private static final int COLUMNS = 4;
    private static final String LEFT_OUT = "...";

    private Troubleshooting() {}

    /**
     * Fails unless the page quotes it.
     * @param symptom the first column of its row
     */
    public static void assertTold(String symptom, String said) throws IOException {
        String message = messages().getOrDefault(symptom, "");
        assertThat(message).as("a row '%s' in the troubleshooting table", symptom).isNotEmpty();
        String pattern = Stream.of(message.split(Pattern.quote(LEFT_OUT))).map(Pattern::quote).collect(Collectors.joining(".+?"));
        assertThat(said).as("what the page tells of '%s'", symptom).containsPattern(Pattern.compile(pattern, Pattern.DOTALL));
    }

    /** What is said, by symptom. */
    static Map<String, String> messages() throws IOException {
        List<String> rows = Files.readAllLines(Repository.root().resolve("docs/operations/troubleshooting.md")).stream()
                .filter(line -> line.startsWith("| ")).skip(1).toList();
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
