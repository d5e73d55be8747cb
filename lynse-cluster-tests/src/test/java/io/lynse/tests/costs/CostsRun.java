package io.lynse.tests.costs;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Measures the cost of replication, the recovery time and the stability under load, and compares them with their targets. {@code -Dlynse.parts=ingest,catch-up,pressure} selects the benchmarks. {@code -Dlynse.rounds=9}, {@code -Dlynse.missed=100000} (rows) and {@code -Dlynse.minutes=10} set their sizes, respectively. The targets assume an otherwise idle machine; ratios are somewhat less sensitive to other load. */
class CostsRun {

    private static final Map<String, Part> PARTS = new LinkedHashMap<>();

    static {
        PARTS.put("ingest", new IngestCost());
        PARTS.put("catch-up", new CatchUpCost());
        PARTS.put("pressure", new Pressure());
    }

    @Test
    void replicationKeepsItsBars() throws Exception {
        List<String> chosen = List.of(System.getProperty("lynse.parts", String.join(",", PARTS.keySet())).split(","));
        assertThat(PARTS.keySet()).as("-Dlynse.parts").containsAll(chosen);
        Path folder = Repository.freshFolder("costs");
        var figures = new ArrayList<Measurement>();
        for (var part : PARTS.entrySet()) {
            if (!chosen.contains(part.getKey())) continue;
            long begun = System.nanoTime();
            List<Measurement> measured = measured(part.getValue(), folder.resolve(part.getKey()));
            System.out.printf("%n| %s, %.0f s | measured | target |%n|---|---|---|%n", part.getKey(), (System.nanoTime() - begun) / 1e9);
            measured.forEach(System.out::println);
            figures.addAll(measured);
        }
        List<Measurement> failed = figures.stream().filter(figure -> !figure.passes()).toList();
        System.out.printf("%n%d passed, %d failed%n", figures.stream().filter(Measurement::isJudged).count() - failed.size(), failed.size());
        assertThat(failed).isEmpty();
    }

    /** Records an aborted benchmark as failed, so that the remaining ones still run. */
    private static List<Measurement> measured(Part part, Path folder) throws InterruptedException {
        try {
            return part.measure(folder);
        } catch (IOException | RuntimeException | AssertionError broken) {
            broken.printStackTrace(System.out);
            return List.of(Measurement.atMost(0, "aborted: " + broken.getMessage(), 1, ""));
        }
    }
}
