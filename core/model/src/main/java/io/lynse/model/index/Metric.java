package io.lynse.model.index;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The measure by which search results are scored. For inner product, higher is better. All other
 * metrics are distances, for which lower is better.
 */
public enum Metric {
    IP("INNER_PRODUCT", "INNER", "DOT"),
    L2("L2SQ", "L2_SQUARED", "EUCLIDEAN"),
    COSINE("COS", "COSINE_DISTANCE"),
    HAMMING,
    JACCARD,
    TANIMOTO,
    DICE("SORENSEN"),
    L1("MANHATTAN", "CITYBLOCK"),
    CHEBYSHEV("CHEBYCHEV", "LINF"),
    CANBERRA,
    BRAY_CURTIS("BRAY-CURTIS"),
    HAVERSINE("GEO"),
    CORRELATION("PEARSON"),
    HELLINGER,
    WASSERSTEIN("EMD"),
    JENSEN_SHANNON("JENSEN-SHANNON", "JS");

    private final Set<String> aliases;

    Metric(String... aliases) {
        this.aliases = Set.of(aliases);
    }

    /** Returns the metric with the given name or alias, ignoring case. */
    public static Optional<Metric> named(String name) {
        String upper = name.strip().toUpperCase(Locale.ROOT);
        return Arrays.stream(values())
                .filter(metric -> metric.name().equals(upper) || metric.aliases.contains(upper))
                .findFirst();
    }

    public boolean higherIsBetter() {
        return this == IP;
    }

    /**
     * Orders scores best first, with NaN last.
     *
     * @return a negative number if {@code a} is better, a positive number if {@code b} is better,
     *     and 0 for a tie
     */
    public int compareScores(float a, float b) {
        boolean aIsNan = Float.isNaN(a);
        if (aIsNan || Float.isNaN(b)) return Boolean.compare(aIsNan, Float.isNaN(b));
        if (a == b) return 0; // -0.0 and 0.0 are equal scores
        return (a > b) == higherIsBetter() ? -1 : 1;
    }
}
