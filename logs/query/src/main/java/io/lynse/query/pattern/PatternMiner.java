package io.lynse.query.pattern;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Merges similar masks into patterns.
 *
 * <p>The rule follows Drain (He et al., "Drain: An Online Log Parsing Approach with Fixed Depth
 * Tree", ICWS 2017): a mask is compared with the templates of the same length and the same first
 * word, and joins the most similar one that reaches a threshold. Drain's result depends on the
 * order of the lines. Here the masks are sorted first, so the result depends only on their counts.
 * Masks must also agree in their {@linkplain Words#isAnchor anchors}.
 *
 * <p>A mask is compared with a bounded number of templates, so the time is O(n log n) for n masks.
 */
public final class PatternMiner {
    public static final double DEFAULT_SIMILARITY = 0.6;

    /** A mask is compared with this many of the first, and of the last, templates of its bucket. */
    private static final int CANDIDATES = 64;

    private static final int MASK_BYTES = 96;
    private static final int TEMPLATE_BYTES = 320;

    /**
     * A group of masks.
     *
     * @param text the template, with {@code <*>} for each variable part
     * @param count the sum of the masks' counts
     * @param masks the encoded masks
     */
    public record Pattern(String text, long count, List<String> masks) {}

    private record Cluster(Template template, List<String> masks) {}

    private PatternMiner() {}

    /**
     * Returns the patterns by descending count, and then by text. No two have the same text.
     *
     * @param counts the number of lines for each {@linkplain LineMask#encode encoded} mask
     * @param similarity the share of equal words, from 0 to 1, at which two masks merge
     * @param budget is charged for the templates until it is closed
     */
    public static List<Pattern> mine(
            Map<String, Long> counts, double similarity, QueryBudget budget) {
        budget.reserve((long) MASK_BYTES * counts.size());
        List<Map.Entry<String, Long>> sorted = new ArrayList<>(counts.entrySet());
        sorted.sort(
                Map.Entry.<String, Long>comparingByValue()
                        .reversed()
                        .thenComparing(Map.Entry.comparingByKey(PatternMiner::compare)));
        Map<String, List<Cluster>> buckets = new HashMap<>();
        long done = 0;
        for (Map.Entry<String, Long> entry : sorted) {
            budget.checkDeadline(done++);
            LineMask mask = LineMask.decode(entry.getKey());
            List<Cluster> bucket =
                    buckets.computeIfAbsent(bucketKey(mask.message()), _ -> new ArrayList<>());
            Cluster cluster = mostSimilar(bucket, mask.message(), similarity);
            if (cluster == null) {
                // The tokens, the bucket's key and the pattern's text each repeat the mask.
                budget.reserve(
                        TEMPLATE_BYTES
                                + QueryBudget.sizeOf(mask.header())
                                + QueryBudget.sizeOf(mask.message())
                                + 2 * QueryBudget.sizeOf(entry.getKey()));
                cluster = new Cluster(new Template(mask), new ArrayList<>());
                bucket.add(cluster);
            }
            cluster.template.add(mask);
            cluster.masks.add(entry.getKey());
        }
        Map<String, List<String>> masksByText = new HashMap<>();
        for (List<Cluster> bucket : buckets.values()) {
            for (Cluster cluster : bucket) {
                budget.checkDeadline(done++);
                masksByText
                        .computeIfAbsent(cluster.template.text(), _ -> new ArrayList<>())
                        .addAll(cluster.masks);
            }
        }
        List<Pattern> patterns = new ArrayList<>();
        masksByText.forEach((text, masks) ->
                patterns.add(
                        new Pattern(
                                text,
                                masks.stream()
                                        .mapToLong(mask -> counts.getOrDefault(mask, 0L))
                                        .sum(),
                                masks)));
        patterns.sort(
                Comparator.comparingLong(Pattern::count)
                        .reversed()
                        .thenComparing(Pattern::text, PatternMiner::compare));
        return patterns;
    }

    private static int compare(String left, String right) {
        QueryWork.count(QueryWork.ITEM_STEPS);
        return left.compareTo(right);
    }

    private static String bucketKey(List<String> message) {
        var key = new StringBuilder();
        for (int i = 0; i < message.size(); i++) {
            String token = message.get(i);
            boolean fixed = Words.isAnchor(token) || (i == 0 && startsWithFixedWord(message));
            key.append(token, 0, fixed ? token.length() : Words.keyLength(token)).append(' ');
        }
        return key.toString();
    }

    /** A first word is rarely a value, except as the subject in "alice logged in". */
    private static boolean startsWithFixedWord(List<String> message) {
        return Words.isPlain(message.getFirst())
                && (message.size() < 3 || !Words.isAnchor(message.get(1)));
    }

    private static @Nullable Cluster mostSimilar(
            List<Cluster> bucket, List<String> message, double threshold) {
        Cluster best = null;
        double bestSimilarity = -1;
        for (int i = 0; i < bucket.size(); i++) {
            if (i == CANDIDATES) i = Math.max(i, bucket.size() - CANDIDATES);
            QueryWork.count(16L * message.size());
            double similarity = bucket.get(i).template.similarity(message);
            if (similarity >= threshold && similarity > bestSimilarity) {
                best = bucket.get(i);
                bestSimilarity = similarity;
            }
        }
        return best;
    }
}
