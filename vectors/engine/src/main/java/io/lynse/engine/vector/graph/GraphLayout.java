package io.lynse.engine.vector.graph;

import io.lynse.engine.vector.graph.scoring.GraphCodes;
import io.lynse.engine.vector.graph.scoring.SignCodes;

import java.util.List;

/**
 * The sections of a {@link GraphImage}.
 *
 * @param m 0 if there are no links
 * @param upperLists the number of neighbor lists above level 0
 */
public record GraphLayout(int rows, int dimension, Content content, int m, int upperLists) {
    /** What a traversal compares. */
    public enum Content {
        /** The segment's own vectors. */
        NOTHING,
        /** A float32 copy of vectors whose stored form is too slow for random access. */
        VECTORS,
        CODES
    }

    /** The sections in their order. Those from {@link #LEVEL_ZERO} on can be copied to memory. */
    enum Section {
        HEADER,
        CENTER,
        UPPER_LEVELS,
        SIGNS,
        LEVEL_ZERO,
        FACTS,
        CODES
    }

    private static final List<Section> SECTIONS = List.of(Section.values());

    public long bytes() {
        return start(Section.CODES) + bytes(Section.CODES);
    }

    /** Returns the size of a copy in memory. */
    public long residentBytes() {
        return bytes(Section.LEVEL_ZERO) + bytes(Section.FACTS) + bytes(Section.CODES);
    }

    /** Returns the page cache that searches of the mapped image need. */
    public long workingSetBytes() {
        if (m == 0) return bytes(Section.FACTS);
        return hasSigns()
                ? residentBytes() - bytes(Section.CODES) + bytes(Section.SIGNS)
                : residentBytes();
    }

    /** A graph without links serves only exact scans, which cannot use signs. */
    boolean hasSigns() {
        return content == Content.CODES && m > 0 && dimension >= SignCodes.DIMENSION_MIN;
    }

    long start(Section section) {
        long start = 0;
        for (Section earlier : SECTIONS.subList(0, SECTIONS.indexOf(section)))
            start =
                    (start + bytes(earlier) + GraphCodes.CACHE_LINE_BYTES - 1)
                            & -GraphCodes.CACHE_LINE_BYTES;
        return start;
    }

    long bytes(Section section) {
        return switch (section) {
            case HEADER -> GraphCodes.CACHE_LINE_BYTES;
            case CENTER -> PackedValues.bytes(1, dimension);
            case UPPER_LEVELS -> m == 0 ? 0 : (rows + upperLists * (m + 1L)) * Integer.BYTES;
            default -> rows * rowBytes(section);
        };
    }

    long rowBytes(Section section) {
        return switch (section) {
            case SIGNS -> hasSigns() ? GraphCodes.rowBytes(dimension) / Byte.SIZE : 0;
            case LEVEL_ZERO -> m == 0 ? 0 : Links.levelZeroBytes(1, m);
            case FACTS -> content == Content.CODES ? GraphCodes.FACT_BYTES : 0;
            case CODES ->
                    switch (content) {
                        case NOTHING -> 0;
                        case VECTORS -> PackedValues.bytes(1, dimension);
                        case CODES -> GraphCodes.rowBytes(dimension);
                    };
            case HEADER, CENTER, UPPER_LEVELS ->
                    throw new IllegalArgumentException(section + " has no rows");
        };
    }
}
