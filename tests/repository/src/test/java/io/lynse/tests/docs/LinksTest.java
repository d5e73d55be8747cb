package io.lynse.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks the relative links of all Markdown files, including their anchors. */
class LinksTest {

    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *(`{3,}|~{3,}).*?^ *\\1 *$");
    private static final Pattern CODE_SPAN = Pattern.compile("(`+)[^`\\n].*?\\1");
    private static final Pattern INLINE_LINK = Pattern.compile("]\\(([^)\\s]+)[^)]*\\)");
    private static final Pattern LINK_DEFINITION = Pattern.compile("(?m)^\\[[^]^]+]: +(\\S+)");
    private static final Pattern ABSOLUTE_URL = Pattern.compile("[a-z][a-z0-9+.-]*:.*");
    private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+)$");
    private static final Pattern HTML_ANCHOR = Pattern.compile("<a (?:id|name)=\"([^\"]+)\"");

    @Test
    void everyRelativeLinkResolves() throws IOException {
        List<Path> documents = RepositoryFiles.endingWith(".md");
        var broken = new ArrayList<String>();
        for (Path document : documents) {
            for (String link : brokenLinks(document)) {
                broken.add(Repository.root().relativize(document) + ": " + link);
            }
        }

        assertThat(documents).hasSizeGreaterThan(10);
        assertThat(broken).isEmpty();
    }

    @Test
    void findsMissingFilesAndAnchors(@TempDir Path directory) throws IOException {
        Files.writeString(
                directory.resolve("other.md"),
                """
                # The `--api-key` flag, and [more](page.md)
                ## Limits
                ## Limits
                ```bash
                # comment
                ```
                """);
        Path page =
                Files.writeString(
                        directory.resolve("page.md"),
                        """
                        # Top
                        [a](#top) [b](other.md#the---api-key-flag-and-more) [c](other.md#limits-1)
                        [d](https://example.com/#e) `[f](code.md)`
                        [`g`](missing.md) [h](#bottom) [i](other.md#comment)

                        [j]: undefined.md
                        """);

        assertThat(brokenLinks(page))
                .containsExactly("missing.md", "#bottom", "other.md#comment", "undefined.md");
    }

    private static List<String> brokenLinks(Path document) throws IOException {
        String text = CODE_SPAN.matcher(withoutCodeBlocks(document)).replaceAll("code");
        var broken = new ArrayList<String>();
        for (String link :
                Stream.concat(matches(INLINE_LINK, text), matches(LINK_DEFINITION, text))
                        .toList()) {
            if (!ABSOLUTE_URL.matcher(link).matches() && !resolves(document, link)) {
                broken.add(link);
            }
        }
        return broken;
    }

    private static boolean resolves(Path document, String link) throws IOException {
        String[] parts =
                URLDecoder.decode(link.replace("+", "%2B"), StandardCharsets.UTF_8).split("#", 2);
        Path target = parts[0].isEmpty() ? document : document.resolveSibling(parts[0]);
        if (!Files.exists(target)) return false;
        return parts.length == 1
                || !target.toString().endsWith(".md")
                || anchors(target).contains(parts[1]);
    }

    /** Returns the explicit anchors and the anchors that GitHub derives from the headings. */
    private static Set<String> anchors(Path document) throws IOException {
        String text = withoutCodeBlocks(document);
        var anchors = new HashSet<>(matches(HTML_ANCHOR, text).toList());
        for (String heading : matches(HEADING, text).toList()) {
            String slug =
                    INLINE_LINK
                            .matcher(heading.strip())
                            .replaceAll("")
                            .toLowerCase(Locale.ROOT)
                            .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                            .replace(' ', '-');
            String anchor = slug;
            for (int repeat = 1; !anchors.add(anchor); repeat++) anchor = slug + "-" + repeat;
        }
        return anchors;
    }

    private static String withoutCodeBlocks(Path document) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(document)).replaceAll("");
    }

    private static Stream<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1));
    }
}
