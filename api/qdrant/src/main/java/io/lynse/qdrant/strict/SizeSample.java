package io.lynse.qdrant.strict;

import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

/**
 * Estimates the mean size of a collection's points, of which the engine keeps no total.
 *
 * <p>Each write reads one more page of a scan that cycles through the collection. The mean covers
 * the last complete pass and the current one. A write therefore does a bounded amount of work, and
 * no range of ids stays unseen. The mean is exact if one page holds the collection.
 *
 * @param next the id at which the current pass continues, or null at its start
 */
record SizeSample(Totals lastPass, Totals currentPass, @Nullable RowId next) {
    static final SizeSample EMPTY = new SizeSample(Totals.ZERO, Totals.ZERO, null);

    private static final int FIRST_PAGE_POINTS = 16;
    private static final int PAGE_POINTS_MAX = 256;
    private static final long PAGE_BYTES = 1 << 20;

    record Totals(long points, long vectorBytes, long payloadBytes) {
        static final Totals ZERO = new Totals(0, 0, 0);

        Totals plus(Totals other) {
            return new Totals(
                    points + other.points,
                    vectorBytes + other.vectorBytes,
                    payloadBytes + other.payloadBytes);
        }
    }

    /** Returns the number of points that the next page should have. */
    int pagePoints() {
        Totals seen = lastPass.plus(currentPass);
        if (seen.points() == 0) return FIRST_PAGE_POINTS;
        long pointBytes = 1 + (seen.vectorBytes() + seen.payloadBytes()) / seen.points();
        return Math.clamp(PAGE_BYTES / pointBytes, 1, PAGE_POINTS_MAX);
    }

    /**
     * Returns the sample with one more page.
     *
     * @param following the first id after the page, or null if the page is the last
     */
    SizeSample plus(Totals page, @Nullable RowId following) {
        Totals pass = currentPass.plus(page);
        return following == null
                ? new SizeSample(pass, Totals.ZERO, null)
                : new SizeSample(lastPass, pass, following);
    }

    /** Returns the estimated size of a collection with this many points. */
    Totals scaledTo(long points) {
        Totals seen = lastPass.plus(currentPass);
        double factor = (double) points / Math.max(1, seen.points());
        return new Totals(
                points,
                Math.round(seen.vectorBytes() * factor),
                Math.round(seen.payloadBytes() * factor));
    }
}
