package io.lynse.streams.segment;

import io.lynse.compute.DeferrableWork;
import io.lynse.streams.codec.BloomPages;
import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.codec.BytesDictionary;
import io.lynse.streams.codec.ValueBounds;
import io.lynse.streams.codec.WordKeys;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Rules out searched words without reading the text of a chunk. The notation is that of {@link
 * ChunkDirectory}.
 *
 * <pre>
 * wordIndex = 1:u8 splitsWords:u8 lengthMin lengthMax characters:16 filterCount { filter }
 * filter    = column bloomPages hexRunMax
 * </pre>
 *
 * {@code column} is 0 for the literals of the templates, and otherwise the index of a field plus 1.
 * The pages of the filters follow the last column, in this order. {@link WordKeys} describes them.
 *
 * @param splitsWords false if no word of a line crosses the edge of a hole
 * @param literals describes the literals of all templates
 * @param filters by the index of their field, or {@link #LITERALS}
 */
record WordIndex(boolean splitsWords, ValueBounds literals, Map<Integer, WordFilter> filters) {
    static final int LITERALS = -1;

    private static final int TAG = 1;

    /** Less text is searched about as fast as a filter. */
    private static final int FILTERED_BYTES_MIN = 16 << 10;

    /** Shorter values are mostly identifiers, which the Bloom filter of whole values covers. */
    private static final int FILTERED_MEAN_LENGTH_MIN = 40;

    /** A Bloom filter of {@link WordKeys}, whose pages start at {@code offset}. */
    record WordFilter(long offset, int pages, int hexRunMax) {
        /** See {@link WordKeys#mayContain}. */
        boolean mayContain(byte[] text, int from, int to, FrameReader frames) {
            return WordKeys.mayContain(
                    text,
                    from,
                    to,
                    hexRunMax,
                    hash -> pages > 0 && frames.probeBloomFilter(offset, pages, hash));
        }
    }

    /** Collects the index of a chunk whose columns are written, and appends the filters. */
    static final class Builder {
        private final ByteSink out;
        private final ValueBounds.Builder literals = new ValueBounds.Builder();
        private final Map<Integer, WordFilter> filters = new LinkedHashMap<>();
        private boolean splitsWords;

        private final int storedBytesPerFilterByteMin;

        /**
         * Zstandard stores values in about half the bytes of LZ4, which must not cost them their
         * filters.
         */
        Builder(ByteSink out, Compression compression) {
            this.out = out;
            storedBytesPerFilterByteMin = compression == Compression.LZ4 ? 2 : 1;
        }

        void addTemplates(BytesDictionary templates, int storedBytes) {
            WordKeys keys = templates.textBytes() >= FILTERED_BYTES_MIN ? new WordKeys() : null;
            for (int id = 0; id < templates.size(); id++)
                addLiterals(new RowTemplate(templates.array(), templates.start(id)), keys);
            if (keys != null) addFilter(LITERALS, keys, storedBytes);
        }

        private void addLiterals(RowTemplate template, @Nullable WordKeys keys) {
            DeferrableWork.checkpoint();
            splitsWords |= template.maySplitWords();
            for (int i = 0; i <= template.holeColumns().length; i++) {
                literals.add(template.bytes(), template.literalStart(i), template.literalEnd(i));
                if (keys != null)
                    keys.add(template.bytes(), template.literalStart(i), template.literalEnd(i));
            }
        }

        void addField(int index, BytesDictionary values, int storedBytes) {
            if (values.textBytes() < FILTERED_BYTES_MIN
                    || values.textBytes() / values.size() < FILTERED_MEAN_LENGTH_MIN) return;
            var keys = new WordKeys();
            for (int id = 0; id < values.size(); id++)
                keys.add(values.array(), values.start(id), values.end(id));
            addFilter(index, keys, storedBytes);
        }

        /**
         * Omits a filter that is large compared with the stored values, as that of Base64 text
         * does.
         */
        private void addFilter(int column, WordKeys keys, int storedBytes) {
            long[] hashes = keys.hashes();
            if (BloomPages.pageCount(hashes.length) * BloomPages.PAGE_BYTES
                    > storedBytes / storedBytesPerFilterByteMin) return;
            int offset = out.size();
            filters.put(
                    column,
                    new WordFilter(
                            offset, FrameWriter.writeBloomFilter(hashes, out), keys.hexRunMax()));
        }

        WordIndex build() {
            return new WordIndex(splitsWords, literals.build(), filters);
        }
    }

    void writeTo(ByteSink out) {
        out.writeByte(TAG);
        out.writeByte(splitsWords ? 1 : 0);
        literals.writeTo(out);
        out.writeVarint(filters.size());
        filters.forEach((column, filter) -> {
            out.writeVarint(column + 1L);
            out.writeVarint(filter.pages);
            out.writeVarint(filter.hexRunMax);
        });
    }

    /**
     * Reads the end of a directory. A chunk of release 0.2.0 gets an index without filters.
     *
     * @param columnsEnd the position of the first filter
     */
    static WordIndex readFrom(ByteCursor in, long columnsEnd, ValueBounds templates) {
        if (in.readByte() != TAG) return new WordIndex(true, templates, Map.of());
        boolean splitsWords = in.readByte() != 0;
        ValueBounds literals = ValueBounds.readFrom(in);
        var filters = new LinkedHashMap<Integer, WordFilter>();
        long offset = columnsEnd;
        for (int count = in.readVarint(); count > 0; count--) {
            int column = in.readVarint() - 1;
            var filter = new WordFilter(offset, in.readVarint(), in.readVarint());
            filters.put(column, filter);
            offset += (long) filter.pages * ChunkDirectory.BLOOM_PAGE_BYTES;
        }
        return new WordIndex(splitsWords, literals, filters);
    }
}
