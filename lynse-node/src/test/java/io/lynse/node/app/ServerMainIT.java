package io.lynse.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class ServerMainIT {

    private final PrintStream standardError = System.err;
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    @BeforeEach
    void captureErrors() {
        System.setErr(new PrintStream(errors, true, UTF_8));
    }

    @AfterEach
    void restoreErrors() {
        System.setErr(standardError);
    }

    @Test
    void portInUseNamesTheKeyAndCreatesNoData(@TempDir Path directory) throws IOException {
        try (var taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            var environment =
                    Map.of(
                            "LYNSE_LISTEN",
                            "127.0.0.1:" + taken.getLocalPort(),
                            "HOME",
                            directory.toString());
            assertThat(ServerMain.run(List.of(), environment)).isEqualTo(1);
        }
        assertThat(errors.toString(UTF_8)).startsWith("lynse server: listen: ").hasLineCount(1);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void singleNodeRefusesTheDirectoryOfAClusterNode(@TempDir Path directory) throws IOException {
        Path cache = Files.createFile(directory.resolve(ClusterNodeSettings.STATE_FILE));
        assertThat(
                        ServerMain.run(
                                List.of("--port", "0", "--data-dir", directory.toString()),
                                Map.of()))
                .isEqualTo(2);
        assertThat(errors.toString(UTF_8)).contains("data_dir", "cluster block");
        assertThat(directory.toFile().listFiles()).containsExactly(cache.toFile());
    }

    @Test
    void checkWarnsOfASettingOnlyIfTheLayoutIgnoresIt(@TempDir Path directory) {
        var args = List.of("--check", "--read-from=primary", "--data-dir=" + directory);
        var cluster =
                Map.of(
                        "LYNSE_CLUSTER_NODE_ID",
                        "a",
                        "LYNSE_CLUSTER_ROLES",
                        "meta",
                        "LYNSE_CLUSTER_SEEDS",
                        "localhost");
        assertThat(ServerMain.run(args, cluster)).isZero();
        assertThat(errors.toString(UTF_8)).isEmpty();
        assertThat(ServerMain.run(args, Map.of())).isZero();
        assertThat(errors.toString(UTF_8)).contains("warning: read_from").hasLineCount(1);
    }
}
