package io.lynse.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

class FreePortsIT {

    /** Reserves a port, prints it, and runs until it is killed. */
    static final class OtherJvm {

        private OtherJvm() {}

        public static void main(String[] arguments) throws IOException {
            System.out.println(FreePorts.find(1).getFirst());
            System.in.read();
        }
    }

    /** Nothing listens on the port during the test, so only the lock protects it. */
    @Test
    void portStaysReservedUntilItsJvmExits() throws IOException, InterruptedException {
        Process other =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                OtherJvm.class.getName())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        try (BufferedReader out = other.inputReader(StandardCharsets.UTF_8)) {
            int port = Integer.parseInt(out.readLine());
            assertThat(FreePorts.tryReserve(port)).isFalse();
            other.destroyForcibly().waitFor();
            assertThat(FreePorts.tryReserve(port)).isTrue();
        } finally {
            other.destroyForcibly();
        }
    }
}
