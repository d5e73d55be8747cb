package io.lynse.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/**
 * Maven itself may run on an older JDK. Checks that the toolchain gives the compiler and the tests
 * the right one.
 */
class JdkVersionTest {

    @Test
    void testsRunOnJdk25() {
        assertThat(Runtime.version().feature()).isEqualTo(25);
    }

    @Test
    void classesAreCompiledForJdk25() throws IOException {
        try (InputStream file =
                        Objects.requireNonNull(
                                JdkVersionTest.class.getResourceAsStream("JdkVersionTest.class"));
                var in = new DataInputStream(file)) {
            in.skipNBytes(6);

            assertThat(in.readUnsignedShort())
                    .as("major version of the class file")
                    .isEqualTo(25 + 44);
        }
    }
}
