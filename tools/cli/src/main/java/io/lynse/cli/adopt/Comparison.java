package io.lynse.cli.adopt;

/**
 * The counts of one kind of data on both sides.
 *
 * @param subject a collection or a stream
 * @param kind a plural noun, such as {@code rows}
 * @param missing items of the source that the destination lacks
 * @param duplicates additional occurrences of the source's items in the destination
 */
public record Comparison(
        String subject, String kind, long source, long destination, long missing, long duplicates) {

    /** Returns whether the destination has every item of the source exactly once. */
    public boolean agrees() {
        return missing == 0 && duplicates == 0;
    }

    /** Returns the number of items in the destination that are not in the source. */
    public long others() {
        return destination - (source - missing) - duplicates;
    }
}
