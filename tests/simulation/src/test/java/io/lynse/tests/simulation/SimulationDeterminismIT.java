package io.lynse.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Checks that a seed reproduces its run in another process. */
class SimulationDeterminismIT {

    private static final long FIRST_SEED = Long.getLong("lynse.seed", 1);

    /**
     * Runs the seeds in a second JVM, to check that no identity hash code or unstable iteration
     * order affects the trace.
     */
    @Test
    void runIsDeterministicAcrossJvms() throws Exception {
        Process other =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "--add-modules",
                                "jdk.incubator.vector",
                                "-cp",
                                System.getProperty("java.class.path"),
                                SimulationDeterminismIT.class.getName(),
                                Long.toString(FIRST_SEED))
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        String output =
                new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8).trim();
        assertThat(output).isEqualTo(hash(FIRST_SEED));
    }

    /**
     * Prints the combined trace hash of consecutive seeds.
     *
     * @param args the first seed
     */
    static void main(String[] args) {
        System.out.println(hash(Long.parseLong(args[0])));
    }

    /** Returns the combined trace hash of enough seeds to cover every kind of fault. */
    private static String hash(long first) {
        long hash = 0;
        for (long seed = first; seed < first + 30; seed++) {
            hash = 31 * hash + Simulation.run(seed).hash();
        }
        return Long.toHexString(hash);
    }
}
