package io.lynse.tests.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;
import io.lynse.tests.linearizability.Checker.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks that the metadata of three owners stays linearizable while owners are killed, paused and partitioned. {@code -Dlynse.seeds=N} runs N consecutive seeds starting at {@code -Dlynse.seed=S}.
 *
 * <p>A seed determines the calls and the faults but not the timing, so a failing seed may pass the next time. The history is therefore kept in {@code target/processes/linearizability-SEED}.
 */
class LinearizabilityRun {

    private static final long FIRST = Long.getLong("lynse.seed", 1);
    private static final int SEEDS = Integer.getInteger("lynse.seeds", 1);

    @Test
    void oneOrderExplainsWhatClientsSaw() throws Exception {
        int passed = 0;
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            String trouble = trouble(seed);
            if (trouble == null) passed++;
            else System.out.println("seed " + seed + ": " + trouble);
        }
        System.out.println(passed + " passed, " + (SEEDS - passed) + " failed");
        assertThat(passed).isEqualTo(SEEDS);
    }

    /** Runs one seed. Returns a description of the failure, or null if it passed. */
    private static @Nullable String trouble(long seed) throws IOException, InterruptedException {
        Path folder = Repository.freshFolder("linearizability-" + seed);
        long begun = System.nanoTime();
        LinearizabilityTrial.Record record;
        try {
            record = LinearizabilityTrial.run(seed, folder);
        } catch (RuntimeException | AssertionError failed) {
            failed.printStackTrace(System.out);
            return failed.toString();
        }
        long ran = System.nanoTime();
        Files.write(folder.resolve("history.txt"), record.lines());
        String trouble = judge(record.history(), folder);
        System.out.printf("seed %d: %s; run %.1f s, checked %.1f s%n", seed, record.summary(), (ran - begun) / 1e9, (System.nanoTime() - ran) / 1e9);
        return trouble != null ? trouble : unnoticed(record.history(), seed);
    }

    private static @Nullable String judge(CallHistory history, Path folder) throws IOException {
        return switch (history.check()) {
            case Verdict.Linearizable _ -> history.tornReads().map(reads -> "torn reads: " + reads).orElse(null);
            case Verdict.Undecided(int configurations) -> "undecided after " + configurations + " configurations";
            case Verdict.Violation<Call, CallResult>(var longest, var stuck) -> {
                Path file = folder.resolve("violation.txt");
                Files.write(file, Stream.concat(longest.stream(), Stream.of("cannot follow:", stuck)).map(Object::toString).toList());
                yield "the history is not linearizable; see " + file;
            }
        };
    }

    /** Checks that the checker rejects mutations of this history. Otherwise, passing would prove nothing. */
    private static @Nullable String unnoticed(CallHistory history, long seed) {
        for (Mutation mutation : Mutation.values()) {
            Optional<CallHistory> wrong = mutation.apply(history, new Random(seed)).map(operations -> new CallHistory(history.before(), operations));
            if (wrong.isPresent() && wrong.get().check() instanceof Verdict.Linearizable) return "the checker accepted a mutated history: " + mutation;
        }
        return null;
    }
}
