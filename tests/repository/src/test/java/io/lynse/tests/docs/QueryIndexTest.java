package io.lynse.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.command.Commands;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Checks that a user can look up every command of the query language. */
class QueryIndexTest {

    private static final Path INDEX = Repository.root().resolve("docs/reference/query-language.md");

    /** Matches a link in the list. The groups are the command and the page that describes it. */
    private static final Pattern ENTRY =
            Pattern.compile("(?m)^(?:- \\*\\*[A-Z]:\\*\\*| ) \\[`(\\w+)`]\\(([^#)]+)");

    @Test
    void listsExactlyTheCommandsInAlphabeticalOrder() throws IOException {
        assertThat(entries())
                .extracting(entry -> entry.group(1))
                .containsExactlyElementsOf(Commands.all().keySet());
    }

    @Test
    void everyEntryLinksToAPageThatMentionsTheCommand() throws IOException {
        assertThat(entries())
                .isNotEmpty()
                .allSatisfy(entry -> {
                    // One table of formats describes all unpack_FORMAT commands.
                    String name = entry.group(1).replace("unpack_", "");
                    assertThat(INDEX.resolveSibling(entry.group(2)))
                            .content()
                            .containsPattern("(?m)[`|#] ?" + name + "\\b");
                });
    }

    private static List<MatchResult> entries() throws IOException {
        return ENTRY.matcher(Files.readString(INDEX)).results().toList();
    }
}
