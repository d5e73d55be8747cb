package io.lynse.model.index;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A documented index mode, such as {@code HNSW-L2} or {@code FLAT-COS-PQ8}.
 *
 * @param text the mode as the client wrote it; a family without a metric is completed with inner
 *     product
 */
public record IndexMode(String text, Family family, Metric metric) {

    public enum Family {
        FLAT,
        HNSW,
        DISKANN,
        IVF,
        SPANN
    }

    /** The mode of a collection without an index. */
    public static final IndexMode DEFAULT = new IndexMode("FLAT-IP", Family.FLAT, Metric.IP);

    private static final String DENSE = "IP|L2|COS|COSINE";
    private static final String BITS = "HAMMING|JACCARD|TANIMOTO|DICE|SORENSEN";
    private static final String OTHER_METRICS =
            "L1|HAVERSINE|CORRELATION|HELLINGER|WASSERSTEIN|JENSEN-SHANNON|CHEBYSHEV";
    private static final Pattern FLAT =
            Pattern.compile(
                    "("
                            + DENSE
                            + ")(-SQ8|-PQ\\d{0,3}|-RABITQ|-POLARVEC\\d{0,2})?|("
                            + BITS
                            + ")(-BINARY)?|"
                            + OTHER_METRICS
                            + "|CANBERRA|BRAY-CURTIS");
    private static final Pattern HNSW = Pattern.compile("(" + DENSE + ")(-SQ8)?|" + OTHER_METRICS);
    private static final Pattern DISKANN = Pattern.compile("(" + DENSE + ")(-SQ8|-PQ\\d{0,3})?");
    private static final Pattern IVF =
            Pattern.compile("(" + DENSE + ")(-SQ8)?|(JACCARD|HAMMING)(-BINARY)?");
    private static final Pattern SPANN = Pattern.compile("(" + DENSE + ")(-SQ8)?");
    private static final Pattern METRIC = Pattern.compile("JENSEN-SHANNON|BRAY-CURTIS|[A-Z0-9]+");

    /** Returns the mode of an exact scan with the given metric. */
    public static IndexMode flat(Metric metric) {
        String name = metric == Metric.COSINE ? "COS" : metric.name().replace('_', '-');
        return new IndexMode("FLAT-" + name, Family.FLAT, metric);
    }

    /** Parses a mode, ignoring case. Returns empty if the text is not a valid mode. */
    public static Optional<IndexMode> parse(String input) {
        String text = input.strip().toUpperCase(Locale.ROOT);
        int dash = text.indexOf('-');
        String name = dash < 0 ? text : text.substring(0, dash);
        String rest = dash < 0 ? "IP" : text.substring(dash + 1);
        Family family;
        try {
            family = Family.valueOf(name);
        } catch (IllegalArgumentException unknown) {
            return Optional.empty();
        }
        Pattern allowed =
                switch (family) {
                    case FLAT -> FLAT;
                    case HNSW -> HNSW;
                    case DISKANN -> DISKANN;
                    case IVF -> IVF;
                    case SPANN -> SPANN;
                };
        if (!allowed.matcher(rest).matches()) return Optional.empty();
        Matcher metric = METRIC.matcher(rest);
        if (!metric.lookingAt()) return Optional.empty();
        return Metric.named(metric.group())
                .map(
                        found ->
                                new IndexMode(
                                        dash < 0 ? name + "-IP" : input.strip(), family, found));
    }

    /**
     * Returns whether searches use a graph over the full-precision vectors once it is built. That
     * is the case for HNSW with IP, L2 or cosine.
     */
    public boolean usesGraph() {
        return family == Family.HNSW
                && !text.toUpperCase(Locale.ROOT).endsWith("-SQ8")
                && switch (metric) {
                    case IP, L2, COSINE -> true;
                    default -> false;
                };
    }

    /** Returns whether searches are approximate once the index is built. */
    public boolean approximate() {
        return family != Family.FLAT;
    }
}
