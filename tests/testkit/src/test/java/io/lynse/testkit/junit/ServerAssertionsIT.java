package io.lynse.testkit.junit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.testkit.process.LynseProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

class ServerAssertionsIT {
    static final class Child {
        public static void main(String[] arguments) {
            assert arguments.length > 0 : "no arguments";
        }
    }

    @Test
    void reportsAFailedAssertionOfAProcess(@TempDir Path directory) throws IOException {
        var arguments =
                List.of("-cp", System.getProperty("java.class.path"), Child.class.getName());
        LynseProcess.startJvm("child", directory, arguments).awaitExit();

        assertThatThrownBy(ServerAssertions::check).hasMessageContaining("no arguments");
    }
}
