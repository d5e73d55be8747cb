package io.lynse.query.source;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;

class SubstringFilterTest {
    private final Random random = new Random(Long.getLong("lynse.seed", 1));

    private static SubstringFilter filterOf(List<LogEvent> events) {
        var batch = new EventBatchWriter();
        events.forEach(batch::add);
        return SubstringFilter.of(EventBatch.parse(batch.toBytes()));
    }

    private static LogEvent event(String line, String attribute) {
        return new LogEvent().reset(line).set("attribute", FieldType.STRING, attribute);
    }

    private String text(int length) {
        var text = new StringBuilder();
        random.ints(length, 0, 128).forEach(each -> text.append((char) each));
        return text.toString();
    }

    private String id() {
        return HexFormat.of().toHexDigits(random.nextLong())
                + HexFormat.of().toHexDigits(random.nextLong());
    }

    @Test
    void admitsEveryPartOfALineOrAnAttribute() {
        var missed = new ArrayList<String>();
        for (int length = 0; length < 90; length++) {
            List<String> texts = List.of(text(length), text(90 - length));
            // The last event keeps the filter sparse, so that a missing bit would be noticed.
            SubstringFilter filter =
                    filterOf(
                            List.of(
                                    event(texts.getFirst(), texts.getLast()),
                                    event(" ".repeat(2_000), "")));
            for (String text : texts) {
                for (int from = 0; from < text.length(); from++) {
                    for (int to = from + 1; to <= text.length(); to++) {
                        String part = text.substring(from, to).toLowerCase(Locale.ROOT);
                        if (!filter.mayContain(part.getBytes(US_ASCII))) missed.add(part);
                    }
                }
            }
        }
        assertThat(missed).isEmpty();
    }

    @Test
    void rulesOutMostAbsentIds() {
        SubstringFilter filter =
                filterOf(
                        Stream.generate(() -> event("the request was completed ".repeat(8), id()))
                                .limit(1_000)
                                .toList());

        assertThat(
                        Stream.generate(this::id)
                                .limit(1_000)
                                .filter(id -> filter.mayContain(id.getBytes(US_ASCII))))
                .hasSizeLessThan(50);
    }

    @Test
    void findsAMarkerAtEveryOffset() {
        for (EscapeMarker marker : EscapeMarker.values()) {
            for (int before = 0; before < 17; before++) {
                for (int after = 0; after < 9; after++) {
                    String text = "a".repeat(before) + marker.text() + "b".repeat(after);
                    assertThat(filterOf(List.of(event(text, ""))).mayHave(marker)).isTrue();
                    assertThat(filterOf(List.of(event("", text))).mayHave(marker)).isTrue();
                }
            }
        }
    }

    @Test
    void lengthsAndTimesAreNoMarkers() {
        SubstringFilter filter =
                filterOf(
                        List.of(
                                event("a".repeat('\033'), "b".repeat('#')),
                                event("c".repeat('\\'), "d"),
                                event("e", "").setTime(0x1B235C1B235C1B23L)));

        assertThat(EscapeMarker.values()).noneMatch(filter::mayHave);
    }
}
