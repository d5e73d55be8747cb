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

    /** The suffix of a mode, which selects how vectors are compressed. */
    public enum Quantization {
        NONE,
        SQ8,
        RABITQ,
        PQ,
        POLARVEC,
        BINARY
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

    private static final Pattern SUFFIX =
            Pattern.compile(
                    "-(SQ8|RABITQ|PQ|POLARVEC|BINARY)(\\d{0,3})$", Pattern.CASE_INSENSITIVE);

    /** With more bits per component, POLARVEC uses the 8-bit codes of SQ8. */
    private static final int POLARVEC_BITS_MAX = 4;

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
                .map(found ->
                        new IndexMode(dash < 0 ? name + "-IP" : input.strip(), family, found));
    }

    /**
     * Returns whether searches use a graph once it is built. The quantization suffix does not
     * matter.
     */
    public boolean usesGraph() {
        return family == Family.HNSW || family == Family.DISKANN;
    }

    public Quantization quantization() {
        Matcher suffix = SUFFIX.matcher(text);
        return suffix.find()
                ? Quantization.valueOf(suffix.group(1).toUpperCase(Locale.ROOT))
                : Quantization.NONE;
    }

    /** Returns the n of {@code PQ<n>} or {@code POLARVEC<n>}, or 0 if the mode has no number. */
    public int quantizationSize() {
        Matcher suffix = SUFFIX.matcher(text);
        return suffix.find() && !suffix.group(2).isEmpty() ? Integer.parseInt(suffix.group(2)) : 0;
    }

    /**
     * Returns whether searches scan compact codes that are built for this mode. A flat mode with 8
     * bits per component does not: every flat search already scans 8-bit codes and re-ranks.
     */
    public boolean usesCodes() {
        if (family != Family.FLAT) return family == Family.IVF || family == Family.SPANN;
        return switch (quantization()) {
            case NONE, SQ8 -> false;
            case RABITQ, PQ, BINARY -> true;
            case POLARVEC -> quantizationSize() <= POLARVEC_BITS_MAX;
        };
    }

    /**
     * Returns whether the mode is a graph or has inverted lists. LynseDB's API requires rows for
     * such a mode, and does not round its scores.
     */
    public boolean approximate() {
        return family != Family.FLAT;
    }
}
