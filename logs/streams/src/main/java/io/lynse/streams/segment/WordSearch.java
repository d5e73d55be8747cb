package io.lynse.streams.segment;

import io.lynse.streams.codec.WordKeys;
import io.lynse.streams.segment.ChunkDirectory.ColumnInfo;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Narrows a text search to the rows that have one word of the text. This requires a chunk in which
 * each word lies inside one literal or one value.
 */
final class WordSearch {
    /** Shorter words occur in too many rows. */
    private static final int WORD_LENGTH_MIN = 3;

    private WordSearch() {}

    /**
     * Returns true only if the lower-case text is a word that no line and no value contains. Reads
     * the directory and pages of filters, but no column.
     */
    static boolean rulesOut(SegmentChunk chunk, byte[] text) {
        if (WordKeys.wordEnd(text, 0) < text.length) return false;
        FrameReader frames = chunk.file().newFrameReader();
        ChunkDirectory directory = DirectoryCache.get(chunk, frames);
        WordIndex words = directory.words();
        if (words.splitsWords()) return false;
        if (words.literals().mayContain(text)
                && mayHaveWord(words, WordIndex.LITERALS, text, frames)) return false;
        List<ColumnInfo> fields = directory.fields();
        for (int i = 0; i < fields.size(); i++) {
            ColumnInfo field = fields.get(i);
            if (!field.bounds().mayContain(text)) continue;
            // A text that is as long as the longest value can only be a whole value.
            boolean possible =
                    text.length == field.bounds().lengthMax() && field.bloomPages() > 0
                            ? frames.probeBloomFilter(
                                    field.bloomOffset(),
                                    field.bloomPages(),
                                    EventHash.ofText(text, 0, text.length))
                            : mayHaveWord(words, i, text, frames);
            if (possible) return false;
        }
        return true;
    }

    private static boolean mayHaveWord(
            WordIndex words, int column, byte[] word, FrameReader frames) {
        WordIndex.WordFilter filter = words.filters().get(column);
        return filter == null || filter.mayContain(word, 0, word.length, frames);
    }

    /** Returns false only if no literal and no value contains the lower-case word. */
    static boolean mayOccur(ChunkDecoder chunk, byte[] word) {
        List<ColumnInfo> fields = chunk.directory().fields();
        for (int i = 0; i < fields.size(); i++)
            if (fields.get(i).bounds().lengthMax() >= word.length
                    && !chunk.column(i).search(word).isEmpty()) return true;
        return chunk.directory().words().literals().mayContain(word);
    }

    /**
     * Returns at least the candidates that contain the lower-case text. The search uses the longest
     * word, and prefers a word that the filter of the literals rules out.
     */
    static BitSet possibleRows(ChunkDecoder chunk, byte[] text, BitSet candidates) {
        ColumnDecoder templates = chunk.templateColumn();
        byte[] word = {};
        int start = 0;
        boolean inLiterals = true;
        for (int from = 0, to; from < text.length; from = to + 1) {
            to = WordKeys.wordEnd(text, from);
            if (to - from < WORD_LENGTH_MIN) continue;
            boolean possible = templates.mayHaveWord(text, from, to);
            if (possible == inLiterals ? to - from > word.length : !possible) {
                word = Arrays.copyOfRange(text, from, to);
                start = from;
                inLiterals = possible;
            }
        }
        if (word.length == 0) return candidates;
        BitSet rows = inLiterals ? templates.rowsWith(templates.search(word)) : new BitSet();
        for (int i = 0; i < chunk.directory().fields().size(); i++) {
            ColumnDecoder column = chunk.column(i);
            if (column.mayHaveWord(text, start, start + word.length))
                rows.or(column.rowsWith(column.search(word)));
        }
        rows.and(candidates);
        return rows;
    }
}
