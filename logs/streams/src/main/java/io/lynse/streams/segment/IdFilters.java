package io.lynse.streams.segment;

import io.lynse.query.source.RequiredValue;
import io.lynse.streams.codec.BloomPages;
import io.lynse.streams.codec.ValueBounds;
import io.lynse.streams.codec.WordKeys;
import io.lynse.streams.segment.ChunkDirectory.ColumnInfo;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The Bloom filters of a chunk's id fields, such as trace ids and UUIDs, on the heap. They rule out
 * the chunk without I/O. The results describe the stored bytes, so the caller must consider
 * escapes. Immutable.
 */
final class IdFilters {
    /** The length of a span id. */
    static final int ID_BYTES_MIN = 16;

    /** The filters of a chunk that has no id field. */
    static final IdFilters NONE = new IdFilters(List.of(), List.of(), true);

    private static final int ID_BYTES_MAX = 64;

    /** Timestamps, paths and messages have other characters. */
    private static final ValueBounds ID_CHARACTERS =
            boundsOf("0123456789abcdefghijklmnopqrstuvwxyz-_");

    /** The approximate heap size of this object, or of one element of its arrays. */
    private static final int OVERHEAD_BYTES = 128;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record FieldFilter(String name, int lengthMax, byte[] pages) {}

    private final FieldFilter[] filters;

    /** The bounds of the literals and of the other fields, if they are long enough for an id. */
    private final ValueBounds[] others;

    private final boolean splitsWords;

    private IdFilters(List<FieldFilter> filters, List<ValueBounds> others, boolean splitsWords) {
        this.filters = filters.toArray(new FieldFilter[0]);
        this.others = others.toArray(new ValueBounds[0]);
        this.splitsWords = splitsWords;
    }

    private static ValueBounds boundsOf(String text) {
        var bounds = new ValueBounds.Builder();
        bounds.add(text.getBytes(StandardCharsets.US_ASCII), 0, text.length());
        return bounds.build();
    }

    /** Reads and verifies the filters. */
    static IdFilters read(ChunkDirectory directory, FrameReader frames) {
        var filters = new ArrayList<FieldFilter>();
        var others = new ArrayList<ValueBounds>();
        WordIndex words = directory.words();
        if (words.literals().lengthMax() >= ID_BYTES_MIN) others.add(words.literals());
        for (ColumnInfo field : directory.fields()) {
            int lengthMax = field.bounds().lengthMax();
            if (lengthMax < ID_BYTES_MIN) continue;
            if (field.bloomPages() > 0
                    && lengthMax <= ID_BYTES_MAX
                    && ID_CHARACTERS.hasCharactersOf(field.bounds())) {
                byte[] pages = frames.readBloomFilter(field.bloomOffset(), field.bloomPages());
                // A shared name stays in the CPU cache while a lookup passes over the chunks.
                filters.add(new FieldFilter(field.name().intern(), lengthMax, pages));
            } else {
                others.add(field.bounds());
            }
        }
        return filters.isEmpty() ? NONE : new IdFilters(filters, others, words.splitsWords());
    }

    boolean isEmpty() {
        return filters.length == 0;
    }

    long heapBytes() {
        long bytes = (1L + filters.length + others.length) * OVERHEAD_BYTES;
        for (FieldFilter filter : filters) bytes += filter.pages.length + filter.name.length();
        return bytes;
    }

    /** Returns true only if no stored value of the field equals the text, ignoring ASCII case. */
    boolean lacksValue(RequiredValue value) {
        for (FieldFilter filter : filters)
            if (filter.name.equals(value.field())) return !mayHave(filter, value.text());
        return false;
    }

    /** Returns true only if the lower-case text is a word that no line and no value contains. */
    boolean lacksWord(byte[] text) {
        if (splitsWords || text.length < ID_BYTES_MIN || WordKeys.wordEnd(text, 0) < text.length)
            return false;
        for (ValueBounds other : others) if (other.mayContain(text)) return false;
        for (FieldFilter filter : filters) {
            // A shorter text can be a part of a value, and the filter holds only whole values.
            if (text.length < filter.lengthMax) return false;
            if (text.length == filter.lengthMax && mayHave(filter, text)) return false;
        }
        return true;
    }

    private static boolean mayHave(FieldFilter filter, byte[] text) {
        long hash = EventHash.ofText(text, 0, text.length);
        int page = BloomPages.pageOf(hash, filter.pages.length / ChunkDirectory.BLOOM_PAGE_BYTES);
        return BloomPages.mayContain(filter.pages, page * ChunkDirectory.BLOOM_PAGE_BYTES, hash);
    }
}
