package io.lynse.bench;

import io.lynse.bench.StageCpu.Stage;
import io.lynse.files.FileTrees;
import io.lynse.model.row.ElementType;
import io.lynse.shard.entry.EncodedEntry;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Loads all rows repeatedly under new ids, so that the collection grows and merges. CPU time covers
 * the whole process until every row is flushed, fsynced and merged, excluding the benchmark's own
 * sampling. Requests are encoded before timing starts.
 *
 * <p>The first round runs on a cold JVM. A few more rounds let the JIT compiler finish, and only
 * the later rounds are reported as warm. Merges are sporadic, so CPU values are means over those
 * rounds, not medians.
 */
final class IngestTrial {

    private record Round(double wallSeconds, Map<BenchFigure, Double> microsPerRow) {}

    private static final int WARM_UPS = 5; // the JIT compiler needs about 300,000 rows

    private final BenchRequests requests;
    private final int rows;
    private final ThreadCpu cpu;
    private final List<Round> rounds = new ArrayList<>();

    IngestTrial(BenchRequests requests, int rows, ThreadCpu cpu) {
        this.requests = requests;
        this.rows = rows;
        this.cpu = cpu;
    }

    /**
     * Runs the warm-up rounds and then the measured rounds.
     *
     * @param count the number of measured rounds
     */
    void run(
            Path directory,
            int dimension,
            ElementType elements,
            int count,
            Consumer<String> progress) {
        for (int part = 0; part < 2; part++) {
            try (BenchNode node = BenchNode.empty(directory, dimension, elements)) {
                int roundCount = part == 0 ? WARM_UPS : count;
                for (int round = 0; round < roundCount; round++) {
                    progress.accept(
                            (part == 0 ? "ingest, warm-up " : "ingest, round ")
                                    + (round + 1)
                                    + " of "
                                    + roundCount);
                    round(node, (long) round * rows);
                }
            }
            FileTrees.deleteUnchecked(directory);
        }
    }

    private void round(BenchNode node, long firstId) {
        List<EncodedEntry> entries = requests.add(firstId);
        StageCpu before = cpu.read();
        long startNanos = System.nanoTime();
        long submitting = currentThreadCpuNanos();
        node.applyAll(entries);
        submitting = currentThreadCpuNanos() - submitting;
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        long checkpoint = currentThreadCpuNanos();
        node.engine().checkpoint();
        checkpoint = currentThreadCpuNanos() - checkpoint;
        cpu.awaitMerges();
        rounds.add(new Round(seconds, perRow(cpu.read().since(before), submitting, checkpoint)));
    }

    void report(BenchResults results) {
        Round cold = rounds.getFirst();
        results.put(BenchFigure.INGEST_COLD_ROWS_PER_S, rows / cold.wallSeconds);
        results.put(
                BenchFigure.INGEST_COLD_ROWS_PER_CPU_S,
                perCpuSecond(
                        cold.microsPerRow.getOrDefault(BenchFigure.CPU_US_PER_ROW_TOTAL, 0.0)));
        List<Round> warm = rounds.subList(WARM_UPS, rounds.size());
        var wall = new Samples();
        for (Round round : warm) wall.add(round.wallSeconds);
        results.put(BenchFigure.INGEST_ROWS_PER_S, rows / wall.median());
        for (BenchFigure metric : cold.microsPerRow.keySet()) {
            results.put(
                    metric,
                    warm.stream()
                            .mapToDouble(round -> round.microsPerRow.getOrDefault(metric, 0.0))
                            .average()
                            .orElseThrow());
        }
        results.put(
                BenchFigure.INGEST_ROWS_PER_CPU_S,
                perCpuSecond(results.get(BenchFigure.CPU_US_PER_ROW_TOTAL)));
        results.put(
                BenchFigure.INGEST_BEST_ROWS_PER_CPU_S,
                perCpuSecond(
                        warm.stream()
                                .mapToDouble(round ->
                                        round.microsPerRow.getOrDefault(
                                                BenchFigure.CPU_US_PER_ROW_TOTAL, 0.0))
                                .min()
                                .orElseThrow()));
    }

    private Map<BenchFigure, Double> perRow(StageCpu spent, long submitting, long checkpoint) {
        var nanos = new EnumMap<BenchFigure, Long>(BenchFigure.class);
        nanos.put(BenchFigure.CPU_US_PER_ROW_SUBMIT, submitting);
        nanos.put(BenchFigure.CPU_US_PER_ROW_LOG, spent.of(Stage.LOG));
        nanos.put(BenchFigure.CPU_US_PER_ROW_APPLY, spent.of(Stage.APPLY));
        nanos.put(BenchFigure.CPU_US_PER_ROW_FOLD, spent.of(Stage.FLUSH));
        nanos.put(BenchFigure.CPU_US_PER_ROW_CHECKPOINT, checkpoint);
        nanos.put(
                BenchFigure.CPU_US_PER_ROW_MERGE,
                spent.of(Stage.MERGE) + spent.of(Stage.MERGE_PUBLISH));
        nanos.put(BenchFigure.CPU_US_PER_ROW_COMPILER, spent.of(Stage.COMPILER));
        nanos.put(BenchFigure.CPU_US_PER_ROW_COLLECTOR, spent.of(Stage.COLLECTOR));
        nanos.put(
                BenchFigure.CPU_US_PER_ROW_OTHER,
                Math.max(0, spent.otherNanos() - submitting - checkpoint));
        nanos.put(BenchFigure.CPU_US_PER_ROW_TOTAL, spent.productNanos());
        var micros = new EnumMap<BenchFigure, Double>(BenchFigure.class);
        nanos.forEach((metric, value) -> micros.put(metric, value / 1e3 / rows));
        return micros;
    }

    private static double perCpuSecond(double microsPerRow) {
        return 1e6 / microsPerRow;
    }

    private static long currentThreadCpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
