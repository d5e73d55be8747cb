package io.lynse.streams.segment;

import io.lynse.compute.DeferrableWork;
import io.lynse.events.model.ReadableText;
import io.lynse.query.expression.EscapeDecoder;
import io.lynse.query.source.AsciiSearch;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EscapeMarker;
import io.lynse.query.source.EventChunk;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.codec.ValueBounds;
import io.lynse.streams.codec.WordKeys;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;

/**
 * Lists texts that together contain every <i>run</i> of ASCII letters, digits and hyphens that a
 * query can find in a local chunk. That includes lines and fields, both as they are stored and as a
 * person reads them. Most lines are not restored, because their runs lie inside the distinct
 * literals and values.
 */
public final class ChunkTexts {
    /** Other escapes can end a run, but cannot add to it. */
    private static final List<EscapeMarker> HIDING =
            List.of(
                    EscapeMarker.ESC,
                    EscapeMarker.RSYSLOG_ESC,
                    EscapeMarker.LOW_UNICODE,
                    EscapeMarker.HEX_BYTE);

    private static final byte[] BACKSLASH = {'\\'};

    /** Receives bytes that are valid only during the call. */
    public interface TextConsumer {
        void accept(byte[] bytes, int from, int to);
    }

    private final SegmentChunk chunk;
    private final ByteSink text = new ByteSink();

    /**
     * @param chunk an element of {@link SegmentFile#chunks}
     */
    public ChunkTexts(EventChunk chunk) {
        this.chunk = (SegmentChunk) chunk;
    }

    public static boolean isInRun(byte character) {
        return WordKeys.isInWord(character) || character == '-';
    }

    public int storedBytes() {
        return chunk.entry().bytes();
    }

    /** Estimates the heap that {@link #forEach} needs for the frames and the decoded columns. */
    public long heapBytes() {
        return 2 * chunk.entry().inputBytes();
    }

    /**
     * Passes the texts to the consumer. It may omit runs without a digit, or below the given
     * length.
     *
     * @throws CorruptSegmentException if the chunk is corrupt
     */
    public void forEach(int runLengthMin, TextConsumer consumer) throws IOException {
        chunk.file()
                .readForMaintenance(() -> {
                    var decoder = new ChunkDecoder(chunk);
                    listValues(decoder, runLengthMin, consumer);
                    listLiterals(decoder, consumer);
                    listEscapedRows(decoder, runLengthMin, consumer);
                });
    }

    private void listValues(ChunkDecoder decoder, int lengthMin, TextConsumer consumer) {
        for (int index = 0; index < decoder.directory().fields().size(); index++) {
            ColumnDecoder column = decoder.column(index);
            ValueBounds bounds = column.info().bounds();
            if (bounds.lengthMax() < lengthMin || !mayHaveDigit(bounds)) continue;
            for (int code = 1; code < column.codeCount(); code++) {
                text.truncate(0);
                DeferrableWork.checkpoint();
                column.appendText(code, text);
                consumer.accept(text.array(), 0, text.size());
            }
        }
    }

    private static boolean mayHaveDigit(ValueBounds bounds) {
        for (byte digit = '0'; digit <= '9'; digit++) if (bounds.mayHave(digit)) return true;
        return false;
    }

    /** Lists whole lines instead if a run can cross the edge of a hole. */
    private void listLiterals(ChunkDecoder decoder, TextConsumer consumer) {
        ColumnDecoder templates = decoder.templateColumn();
        var splitting = new BitSet();
        for (int code = 1; code < templates.codeCount(); code++) {
            text.truncate(0);
            DeferrableWork.checkpoint();
            templates.appendText(code, text);
            var template = new RowTemplate(text.array());
            if (template.maySplit(each -> isInRun((byte) each))) {
                splitting.set(code - 1);
                continue;
            }
            for (int i = 0; i <= template.holeColumns().length; i++)
                consumer.accept(template.bytes(), template.literalStart(i), template.literalEnd(i));
        }
        BitSet rows = templates.rowsWith(splitting);
        for (int row = rows.nextSetBit(0); row >= 0; row = rows.nextSetBit(row + 1)) {
            text.truncate(0);
            decoder.appendRaw(row, text);
            consumer.accept(text.array(), 0, text.size());
        }
    }

    private void listEscapedRows(ChunkDecoder decoder, int lengthMin, TextConsumer consumer) {
        BitSet rows = escapedRows(decoder);
        if (rows.isEmpty()) return;
        try (ChunkReader corrected = chunk.open()) {
            for (int row = rows.nextSetBit(0); row >= 0; row = rows.nextSetBit(row + 1)) {
                text.truncate(0);
                decoder.appendRaw(row, text);
                // Queries extract the fields of a coloured line again, which decodes its escapes.
                if (listReadings(consumer) && ReadableText.hasAnsi(text.array(), 0, text.size())) {
                    for (Object value : corrected.fields(row).values())
                        list(value.toString(), consumer);
                }
                for (int column : decoder.templateOfRow(row).fieldColumns()) {
                    if (decoder.column(column).info().bounds().lengthMax() < lengthMin) continue;
                    text.truncate(0);
                    decoder.appendValue(column, row, text);
                    listReadings(consumer);
                }
            }
        }
    }

    private BitSet escapedRows(ChunkDecoder decoder) {
        var all = new BitSet();
        all.set(0, chunk.size());
        var rows = new BitSet();
        for (EscapeMarker marker : HIDING) {
            byte[] searched = marker.text().getBytes(StandardCharsets.US_ASCII);
            if (decoder.mayHaveCharacter(searched[0]))
                rows.or(RawLineSearch.matchingRows(decoder, searched, all));
        }
        return rows;
    }

    /** Lists the decoded forms of {@link #text}, and returns whether it has more than colours. */
    private boolean listReadings(TextConsumer consumer) {
        byte[] plain = ReadableText.withoutAnsi(text.array(), 0, text.size());
        if (plain.length < text.size()) consumer.accept(plain, 0, plain.length);
        if (AsciiSearch.indexOf(plain, 0, plain.length, BACKSLASH) < 0
                && !ReadableText.hasAnsi(plain, 0, plain.length)) return false;
        EscapeDecoder.anyReading(
                new String(text.array(), 0, text.size(), StandardCharsets.UTF_8),
                reading -> {
                    list(reading, consumer);
                    return false;
                });
        return true;
    }

    private static void list(String value, TextConsumer consumer) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        consumer.accept(bytes, 0, bytes.length);
    }
}
