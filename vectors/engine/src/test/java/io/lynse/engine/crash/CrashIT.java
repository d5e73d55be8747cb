package io.lynse.engine.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.Engine;
import io.lynse.engine.TestEngine;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Repeatedly kills an engine under mixed load with SIGKILL and restarts it in the same directory.
 * The child process kills itself at a chosen disk operation in each {@link Phase}, or the parent
 * kills it at an arbitrary time. Some children are killed during recovery.
 *
 * <p>The recovered state must be exactly the state after some operation between the last one
 * acknowledged and the last one submitted. No row may be lost, invented or resurrected, and no
 * entry may be partially applied.
 *
 * <p>{@code -Dlynse.crash.kills=N} (default 8) sets the number of kills, and {@code -Dlynse.seed=N}
 * (default 1) selects the workload. The timing of the kills varies between runs.
 */
class CrashIT {

    private static final int KILLS = Integer.getInteger("lynse.crash.kills", 8);
    private static final int KILLS_PER_SCENARIO = 8; // Per data directory.
    private static final long SEED = Long.getLong("lynse.seed", 1);

    @TempDir Path temporary;

    private final Random random = new Random(SEED);
    private final Map<Phase, Integer> killsByPhase = new EnumMap<>(Phase.class);
    private final List<Phase> pendingPhases = new ArrayList<>();
    private int killsByParent;
    private int missed;
    private long acknowledged;
    private long inDoubt;
    private long inDoubtKept;

    @Test
    void recoversAcknowledgedWritesAfterSigkill() throws IOException, InterruptedException {
        for (int kills = 0, scenario = 0; kills < KILLS; kills += KILLS_PER_SCENARIO, scenario++) {
            runScenario(scenario, Math.min(KILLS_PER_SCENARIO, KILLS - kills));
        }
        System.out.printf(
                "seed %d: %d kills, by phase %s, by the parent %d, kill point not reached %d; %d"
                    + " operations acknowledged and recovered; of %d in doubt, %d recovered intact"
                    + " and in order%n",
                SEED,
                KILLS,
                killsByPhase,
                killsByParent,
                missed,
                acknowledged,
                inDoubt,
                inDoubtKept);
        if (KILLS >= 40) assertThat(killsByPhase).containsOnlyKeys(Phase.values());
    }

    private void runScenario(int scenario, int kills) throws IOException, InterruptedException {
        Path directory = temporary.resolve("life-" + scenario).resolve("node");
        var workload = new Workload(SEED * 1_000 + scenario);
        var ledger = new OperationLedger();
        for (int incarnation = 1; incarnation <= kills; incarnation++) {
            String where =
                    "seed %d, scenario %d, incarnation %d".formatted(SEED, scenario, incarnation);
            run(directory, workload, incarnation, ledger, where);
        }
        try (Engine engine = TestEngine.open(CrashChild.settings(directory), CrashChild.log())) {
            ledger.opened(engine.lastLsn().value(), kills + 1);
            RecoveredStateCheck.assertMatches(engine, ledger.history().model(workload));
        }
        try (Engine engine = TestEngine.open(CrashChild.settings(directory), CrashChild.log())) {
            RecoveredStateCheck.assertMatches(engine, ledger.history().model(workload));
        }
        acknowledged += ledger.last();
        inDoubt += ledger.inDoubt();
        inDoubtKept += ledger.inDoubtKept();
    }

    private void run(
            Path directory,
            Workload workload,
            int incarnation,
            OperationLedger ledger,
            String where)
            throws IOException, InterruptedException {
        Phase phase = nextPhase();
        boolean parentKills = phase != Phase.RECOVERY && random.nextInt(5) == 0;
        int nth =
                1
                        + random.nextInt(
                                switch (phase) {
                                    case APPEND, SYNC, APPLY -> 150;
                                    case RECOVERY, FLUSH, PREPARE, CATALOG, FINISH -> 20;
                                    case LARGE_ENTRY, MERGE, COMPACTION, TRIM, DROP ->
                                            5; // These phases are rare.
                                });
        int killAfter = 1 + random.nextInt(150);
        Process child =
                ChildJvm.start(
                        CrashChild.class,
                        512,
                        directory.toString(),
                        Long.toString(workload.seed()),
                        Integer.toString(incarnation),
                        ledger.history().toString(),
                        parentKills ? "-" : phase.name(),
                        Integer.toString(nth));
        if (parentKills) pendingPhases.add(phase);
        var output = new StringBuilder();
        int acks = 0;
        boolean verified = false;
        try (BufferedReader lines = child.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!line.startsWith("@")) {
                    output.append(line).append('\n');
                    continue;
                }
                String[] words = line.substring(1).split(" ", 2);
                switch (words[0]) {
                    case "opened" -> ledger.opened(Long.parseLong(words[1]), incarnation);
                    case "same" -> verified = true;
                    case "begun" -> ledger.begun(Long.parseLong(words[1]));
                    case "acked" -> {
                        ledger.acknowledged(Long.parseLong(words[1]));
                        // Unlike Process.destroyForcibly, this keeps the output readable.
                        if (parentKills && ++acks == killAfter) child.toHandle().destroyForcibly();
                    }
                    case "at" -> killsByPhase.merge(Phase.valueOf(words[1]), 1, Integer::sum);
                    case "missed" -> {
                        missed++;
                        pendingPhases.add(phase);
                    }
                    default -> output.append(line).append('\n');
                }
            }
        } finally {
            child.destroyForcibly();
        }
        int exit = child.waitFor();
        assertThat(exit)
                .as("%s: the child exited without being killed. Output:\n%s", where, output)
                .isEqualTo(128 + 9);
        if (phase != Phase.RECOVERY || verified) {
            assertThat(verified)
                    .as(
                            "%s: the child compared its state with the model. Output:\n%s",
                            where, output)
                    .isTrue();
        }
        if (parentKills) killsByParent++;
    }

    /**
     * Returns each phase once before repeating any. A phase whose kill point was missed is queued
     * again.
     */
    private Phase nextPhase() {
        if (pendingPhases.isEmpty()) {
            pendingPhases.addAll(List.of(Phase.values()));
            Collections.shuffle(pendingPhases, random);
        }
        return pendingPhases.removeFirst();
    }
}
