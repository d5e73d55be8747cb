package io.lynse.cli.document;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

class ChunkerTest {

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r", "  \n"})
    void splitsAtHeadingsOutsideCode(String lineEnd) {
        String document = "Top\n===\n## C#\n```\n# comment\n```\n## Empty ##\n# Next\nend";
        assertThat(Chunker.split(document.replace("\n", lineEnd), true, 800))
                .extracting(Chunk::text)
                .containsExactly("Top > C#\n\n```\n# comment\n```", "Top > Empty", "Next\n\nend");
    }

    @Test
    void prefersParagraphsToSentences() {
        String paragraph = "Some words. ".repeat(5).strip();
        assertThat(Chunker.split(paragraph + "\n\n" + paragraph, false, 100))
                .extracting(Chunk::text)
                .containsExactly(paragraph, paragraph);
    }

    @ParameterizedTest
    @CsvSource({"x,100", "数,25", "磁盘已满。,25", "ที่,50", "👍🏽,25"})
    void splitsTextWithoutSpacesBetweenGraphemes(String unit, int codePointsMax) {
        List<String> texts =
                Chunker.split(unit.repeat(333), false, 100).stream().map(Chunk::text).toList();
        assertThat(String.join("", texts)).isEqualTo(unit.repeat(333));
        assertThat(texts)
                .allMatch(text -> text.startsWith(unit))
                .allMatch(text -> text.codePoints().count() <= codePointsMax);
    }
}
