package io.lynse.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.cli.CommandFailedException;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.node.MissingNode;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Tests process management with a fake launcher, whose nodes only record their pid and sleep. */
class LocalClusterIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir Path directory;

    Path launcher;
    Path data;

    @BeforeEach
    void makeLauncher() throws IOException {
        data = Files.createDirectory(directory.resolve("data"));
        launcher = directory.resolve("lynse");
        Files.writeString(
                launcher,
                """
                #!/bin/sh
                echo "LYNSE_PORT=${LYNSE_PORT:-none} arguments: $* JVM: ${LYNSE_JAVA_OPTS:-}"
                echo "$$" >> ../pids
                exec sleep 1000
                """);
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @Test
    void startsEveryNodeAndLeavesNothingBehind() throws IOException {
        List<ProcessHandle> nodes;
        try (LocalCluster cluster = start()) {
            nodes = awaitNodes();
            assertThat(cluster.firstExit()).isEmpty();
            assertThat(data.resolve("cluster.json")).content().contains("shard_groups");
            assertThat(data.resolve("sg1-replica.log"))
                    .content()
                    .contains("LYNSE_PORT=none", "serve --host 127.0.0.1", "sg1-replica");
            assertThat(data.resolve("sg1-replica.log"))
                    .content()
                    .contains("JVM: -Xmx512m -XX:MaxDirectMemorySize=2g");
        }
        assertThat(nodes).hasSize(5).noneMatch(ProcessHandle::isAlive);
        assertThat(data).doesNotExist();
    }

    @Test
    void reportsExitedNodeWithItsLogTail() throws Exception {
        Files.writeString(
                launcher,
                """
                #!/bin/sh
                echo "$$" >> ../pids
                case $* in
                  *sg0-replica*) echo 'the disk is on fire'; exit 7 ;;
                  *) exec sleep 1000 ;;
                esac
                """);
        try (LocalCluster cluster = start()) {
            LocalCluster.NodeExit ended =
                    await().atMost(TIMEOUT)
                            .until(cluster::firstExit, Optional::isPresent)
                            .orElseThrow();
            assertThat(ended.name()).isEqualTo("sg0-replica");
            assertThat(ended.exitCode()).isEqualTo(7);
            assertThat(ended.description())
                    .contains("sg0-replica exited (exit code 7)", "the disk is on fire");
            assertThat(cluster.firstExit()).contains(ended);
        }
    }

    @Test
    void stopsRestartingANodeThatKeepsExitingAndNamesItsLog() throws IOException {
        Files.writeString(launcher, "#!/bin/sh\necho crashed\nexit 7\n");
        var plan = new ClusterPlan(findFiveFreePorts(), data);
        ClusterPlan.Node node = plan.nodes().getFirst();
        var lines = new ArrayList<String>();
        try (LocalCluster cluster = LocalCluster.start(plan, launcher)) {
            var supervisor = new NodeSupervisor(plan, cluster, node, lines::add);
            for (int step = 0; step < 3 * RestartPolicy.RESTARTS_MAX; step++) {
                await().atMost(TIMEOUT)
                        .pollDelay(Duration.ZERO)
                        .until(() -> !cluster.isAlive(node));
                supervisor.step(MissingNode.getInstance());
            }
            assertThat(Files.readAllLines(plan.logFile(node)))
                    .hasSize(1 + RestartPolicy.RESTARTS_MAX);
            assertThat(lines).noneMatch(line -> line.contains("crashed"));
            assertThat(lines.getLast()).contains("code 7", plan.logFile(node).toString());
        }
    }

    @Test
    void startsNothingIfAPortIsInUse() throws IOException {
        int first = findFiveFreePorts();
        try (var taken = new ServerSocket(first + 2, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> LocalCluster.start(new ClusterPlan(first, data), launcher))
                    .isInstanceOf(CommandFailedException.class)
                    .hasMessageContaining(
                            "port " + taken.getLocalPort() + " for sg0-replica is already in use")
                    .hasMessageContaining("--port");
        }
        assertThat(directory.resolve("pids")).doesNotExist();
        assertThat(data).doesNotExist();
    }

    /** Starts the cluster from a separate JVM, and kills that JVM with SIGKILL. */
    @Test
    void cleansUpWhenTheParentProcessIsKilled() throws IOException {
        Process parent =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                ParentProcess.class.getName(),
                                data.toString(),
                                launcher.toString())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        try (BufferedReader out = parent.inputReader(StandardCharsets.UTF_8)) {
            assertThat(out.readLine()).isEqualTo("started");
            List<ProcessHandle> nodes = awaitNodes();
            assertThat(nodes).allMatch(ProcessHandle::isAlive);
            parent.destroyForcibly();
            await().atMost(TIMEOUT)
                    .until(() ->
                            nodes.stream().noneMatch(ProcessHandle::isAlive)
                                    && Files.notExists(data));
        } finally {
            parent.destroyForcibly();
        }
    }

    /** Starts a cluster and waits to be killed. */
    static final class ParentProcess {

        private ParentProcess() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            LocalCluster cluster = startOnFreePorts(Path.of(arguments[0]), Path.of(arguments[1]));
            System.out.println("started");
            Thread.sleep(Duration.ofHours(1));
            cluster.close();
        }
    }

    private LocalCluster start() throws IOException {
        return startOnFreePorts(data, launcher);
    }

    private static LocalCluster startOnFreePorts(Path data, Path launcher) throws IOException {
        return LocalCluster.start(new ClusterPlan(findFiveFreePorts(), data), launcher);
    }

    // Ports cannot be reserved. These were just free, and are below the ephemeral port range.
    private static int findFiveFreePorts() throws IOException {
        var sockets = new ArrayList<ServerSocket>();
        for (int attempt = 0; attempt < 20; attempt++) {
            int first = ThreadLocalRandom.current().nextInt(20_000, 32_000);
            try {
                for (int port = first; port < first + 5; port++) {
                    sockets.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
                }
                return first;
            } catch (BindException taken) {
                // Try another range.
            } finally {
                for (ServerSocket socket : sockets) socket.close();
                sockets.clear();
            }
        }
        throw new IllegalStateException("found no five consecutive free ports");
    }

    private List<ProcessHandle> awaitNodes() {
        Path pids = directory.resolve("pids");
        await().atMost(TIMEOUT)
                .until(() -> Files.exists(pids) && Files.readAllLines(pids).size() == 5);
        var nodes = new ArrayList<ProcessHandle>();
        try {
            for (String pid : Files.readAllLines(pids)) {
                ProcessHandle.of(Long.parseLong(pid)).ifPresent(nodes::add);
            }
        } catch (IOException unreadable) {
            throw new IllegalStateException(unreadable);
        }
        return nodes;
    }
}
