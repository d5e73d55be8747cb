package io.lynse.tests.processes.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.processes.SharedServers;
import io.lynse.tests.processes.SharedServers.SharedNode;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Checks that a server that cannot start prints an actionable message, exits with a suitable code,
 * and leaves no files behind.
 */
@ExtendWith(SharedServers.class)
class BadStartE2E {

    private Path directory;

    @BeforeEach
    void createDirectory(TestInfo test) throws IOException {
        directory =
                Repository.freshDirectory(
                        "bad-start/" + test.getTestMethod().orElseThrow().getName());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "serve --prot 7638                   | --prot",
                "serve --port many                   | --port",
                "serve --role coordinator --colour x | --colour",
                "serve --role king                   | --role"
            })
    void namesTheFlag(String arguments, String flag) throws IOException {
        Exit exit = run(List.of(arguments.split(" ")));

        assertThat(exit.code()).as(exit.output()).isEqualTo(2);
        assertThat(exit.output()).contains(flag).doesNotContain("Exception", "\tat ");
        assertThat(directory.resolve("data")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"shard_groups\": [                                                              "
                        + "              | not JSON",
                "{\"shard_groups\": [{\"name\": \"sg0\"}]}                                         "
                        + "              | shard_groups[0].primary",
                "{\"shard_groups\": [{\"primary\": \"http://127.0.0.1:1\", \"replicas\": [{\"uri\":"
                        + " \"http://127.0.0.1:2\", \"state\": \"fine\"}]}]} |"
                        + " shard_groups[0].replicas[0].state"
            })
    void namesFileKeyAndExpectedFormOfABrokenClusterFile(String text, String expectedMessage)
            throws IOException {
        Files.writeString(directory.resolve("cluster.json"), text);
        int port = FreePorts.find(1).getFirst();

        Exit exit =
                run(
                        List.of(
                                "serve",
                                "--role",
                                "coordinator",
                                "--port",
                                Integer.toString(port),
                                "--cluster-config",
                                "./cluster.json"));

        assertThat(exit.code()).as(exit.output()).isNotZero();
        assertThat(exit.output())
                .contains("cluster.json")
                .contains(expectedMessage)
                .doesNotContain("Exception", "\tat ");
        assertThat(directory.resolve("cluster_state.cache.json")).doesNotExist();
    }

    @Test
    void coordinatorRequiresAClusterFile() throws IOException {
        Exit exit = run(List.of("serve", "--role", "coordinator"));

        assertThat(exit.code()).as(exit.output()).isEqualTo(2);
        assertThat(exit.output()).contains("a coordinator needs --cluster-config FILE");
    }

    @Test
    void aClusterNeedsAShardGroup() throws IOException {
        Files.writeString(directory.resolve("cluster.json"), "{}");

        Exit exit =
                run(
                        List.of(
                                "serve",
                                "--role",
                                "coordinator",
                                "--cluster-config",
                                "./cluster.json"));

        assertThat(exit.code()).as(exit.output()).isNotZero();
        assertThat(exit.output()).contains("cluster.json").doesNotContain("Exception", "\tat ");
        assertThat(exit.output()).contains("requires at least one shard group");
    }

    @Test
    void namesThePortInUse(SharedNode other) throws IOException {
        Exit exit =
                run(
                        List.of(
                                "serve",
                                "--port",
                                Integer.toString(other.node().port()),
                                "--data-dir",
                                "./data"));

        assertThat(exit.code()).as(exit.output()).isNotZero();
        assertThat(exit.output())
                .contains("port " + other.node().port() + " (HTTP) is in use")
                .doesNotContain("Exception", "\tat ");
        assertThat(LynseProcess.isReady(other.api())).as("the server that owns the port").isTrue();
    }

    @Test
    void namesTheGrpcPortInUse() throws IOException {
        int port = FreePorts.find(1).getFirst();
        try (var taken = new ServerSocket(port + 10_000, 1, InetAddress.getLoopbackAddress())) {
            Exit exit =
                    run(List.of("serve", "--port", Integer.toString(port), "--data-dir", "./data"));

            assertThat(exit.code()).as(exit.output()).isNotZero();
            assertThat(exit.output())
                    .contains(Integer.toString(taken.getLocalPort()))
                    .contains("in use")
                    .doesNotContain("\tat ");
        }
    }

    @Test
    void namesTheDataDirectoryInUse(SharedNode other) throws IOException {
        int port = FreePorts.find(1).getFirst();

        Exit exit =
                run(
                        List.of(
                                "serve",
                                "--port",
                                Integer.toString(port),
                                "--data-dir",
                                other.node().dataDirectory().toString()));

        assertThat(exit.code()).as(exit.output()).isNotZero();
        assertThat(exit.output())
                .contains(other.node().dataDirectory().toString())
                .contains("in use")
                .doesNotContain("Exception", "\tat ");
        assertThat(LynseProcess.isReady(other.api()))
                .as("the server that owns the directory")
                .isTrue();
    }

    @Test
    void namesTheUnreachableNodeThatBlocksClusterFormation() throws IOException {
        List<Integer> ports = configureUnreachableNode();

        Exit exit =
                run(
                        List.of(
                                "serve",
                                "--role",
                                "coordinator",
                                "--port",
                                Integer.toString(ports.get(1)),
                                "--cluster-config",
                                "./cluster.json",
                                "--metadata-wait-secs",
                                "10"));

        assertThat(exit.code()).as(exit.output()).isEqualTo(1);
        assertThat(exit.output())
                .contains(
                        "lynse serve: a new cluster cannot be formed",
                        "http://127.0.0.1:" + ports.getFirst() + " ")
                .doesNotContain("\tat ");
        assertThat(exit.output())
                .contains(
                        "some configured nodes did not respond",
                        "cannot be reached at its gRPC port");
        assertThat(directory.resolve("cluster_state.cache.json")).doesNotExist();
    }

    @Test
    void startupWaitForNodesCanBeInterrupted() throws IOException {
        List<Integer> ports = configureUnreachableNode();
        try (Node coordinator =
                Node.coordinator(ports.get(1), directory, "--metadata-wait-secs", "3600").start()) {
            await().atMost(Duration.ofSeconds(120))
                    .until(() -> coordinator.output().contains("waiting for all configured nodes"));
            coordinator.stop();
        }
    }

    private List<Integer> configureUnreachableNode() throws IOException {
        List<Integer> ports = FreePorts.find(2);
        Files.writeString(
                directory.resolve("cluster.json"),
                "{\"shard_groups\": [{\"primary\": \"http://127.0.0.1:"
                        + ports.getFirst()
                        + "\"}]}");
        return ports;
    }

    /** The exit code and output of a process that was expected to fail. */
    private record Exit(int code, String output) {}

    private Exit run(List<String> arguments) throws IOException {
        try (LynseProcess process = LynseProcess.start("refused", directory, Map.of(), arguments)) {
            int code = process.awaitExit();
            return new Exit(code, process.output());
        }
    }
}
