package io.lynse.tests.qdrant;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Qdrant's scores, computed directly from their definitions. A vector is a list of rows that map
 * indices to values: one row for a dense or sparse vector, and several for a multivector.
 *
 * @param distance Qdrant's name of the distance
 */
record NaiveScores(String distance) {

    record Vector(List<Map<Integer, Double>> rows) {}

    /** MaxSim, which for single rows is their similarity. */
    double similarity(Vector query, Vector point) {
        double sum = 0;
        for (Map<Integer, Double> row : query.rows())
            sum +=
                    point.rows().stream()
                            .mapToDouble(other -> between(row, other))
                            .max()
                            .orElseThrow();
        return sum;
    }

    private double between(Map<Integer, Double> a, Map<Integer, Double> b) {
        if (distance.equals("Dot")) return dot(a, b);
        if (distance.equals("Cosine")) return dot(a, b) / Math.sqrt(dot(a, a) * dot(b, b));
        int power = distance.equals("Euclid") ? 2 : 1;
        return -a.keySet().stream()
                .mapToDouble(i -> Math.pow(Math.abs(a.get(i) - b.getOrDefault(i, 0.0)), power))
                .sum();
    }

    private static double dot(Map<Integer, Double> a, Map<Integer, Double> b) {
        return a.entrySet().stream()
                .mapToDouble(entry -> entry.getValue() * b.getOrDefault(entry.getKey(), 0.0))
                .sum();
    }

    boolean isDistance() {
        return distance.equals("Euclid") || distance.equals("Manhattan");
    }

    double nearest(Vector query, Vector point) {
        double similarity = similarity(query, point);
        if (!isDistance()) return similarity;
        return distance.equals("Euclid") ? Math.sqrt(-similarity) : -similarity;
    }

    double bestScore(List<Vector> positive, List<Vector> negative, Vector point) {
        double closest = best(positive, point);
        double farthest = best(negative, point);
        return closest > farthest ? (sigmoid(closest) + 1) / 2 : -(sigmoid(farthest) + 1) / 2;
    }

    private double best(List<Vector> examples, Vector point) {
        return examples.stream()
                .mapToDouble(example -> similarity(example, point))
                .reduce(Double.NEGATIVE_INFINITY, Math::max);
    }

    double sumScores(List<Vector> positive, List<Vector> negative, Vector point) {
        return positive.stream().mapToDouble(example -> similarity(example, point)).sum()
                - negative.stream().mapToDouble(example -> similarity(example, point)).sum();
    }

    double discover(Vector target, List<Vector> positive, List<Vector> negative, Vector point) {
        double score = (sigmoid(similarity(target, point)) + 1) / 2;
        for (int i = 0; i < positive.size(); i++)
            score += Math.signum(lead(positive.get(i), negative.get(i), point));
        return score;
    }

    double context(List<Vector> positive, List<Vector> negative, Vector point) {
        double score = 0;
        for (int i = 0; i < positive.size(); i++)
            score += sigmoid(Math.min(0, lead(positive.get(i), negative.get(i), point) - 0x1p-23));
        return score;
    }

    /** Relevance feedback with a = 0.5, b = 2 and c = 0.25. An example's rating is its position. */
    double feedback(Vector target, List<Vector> examples, Vector point) {
        double score = 0.5 * similarity(target, point);
        for (int better = 0; better < examples.size(); better++) {
            for (int worse = 0; worse < better; worse++) {
                double lead = lead(examples.get(better), examples.get(worse), point);
                score += Math.pow(better - worse, 2) * 0.25 * lead;
            }
        }
        return score;
    }

    private double lead(Vector positive, Vector negative, Vector point) {
        return similarity(positive, point) - similarity(negative, point);
    }

    private static double sigmoid(double value) {
        return value / (1 + Math.abs(value));
    }

    /** The query of {@code average_vector} for multivectors. */
    static Vector concatenation(List<Vector> positive, List<Vector> negative) {
        var rows = new ArrayList<Map<Integer, Double>>();
        positive.forEach(example -> rows.addAll(example.rows()));
        for (Vector example : negative) {
            for (Map<Integer, Double> row : example.rows()) {
                var negated = new HashMap<>(row);
                negated.replaceAll((_, value) -> -value);
                rows.add(negated);
            }
        }
        return new Vector(rows);
    }

    static Vector withIdf(Vector query, Collection<Vector> corpus) {
        var weighted = new HashMap<>(query.rows().getFirst());
        weighted.replaceAll((index, value) -> {
            long found =
                    corpus.stream()
                            .filter(point -> point.rows().getFirst().containsKey(index))
                            .count();
            return value * Math.log((corpus.size() - found + 0.5) / (found + 0.5) + 1);
        });
        return new Vector(List.of(weighted));
    }

    /** Selects ids by maximal marginal relevance, with a diversity of 0.5. */
    List<Integer> diverse(Vector query, Map<Integer, Vector> points, int limit) {
        var remaining = new HashMap<>(points);
        var selected = new HashMap<Integer, Vector>();
        var order = new ArrayList<Integer>();
        while (order.size() < limit && !remaining.isEmpty()) {
            int best = -1;
            double bestGain = Double.NEGATIVE_INFINITY;
            for (var candidate : remaining.entrySet()) {
                double redundancy =
                        selected.values().stream()
                                .mapToDouble(other -> similarity(candidate.getValue(), other))
                                .max()
                                .orElse(0);
                double gain = similarity(query, candidate.getValue()) - redundancy;
                if (gain > bestGain) {
                    best = candidate.getKey();
                    bestGain = gain;
                }
            }
            order.add(best);
            selected.put(best, remaining.remove(best));
        }
        return order;
    }
}
