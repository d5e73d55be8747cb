package io.lynse.tests.processes;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs the exact file and five commands of the cluster guide's "Quick Local Cluster". It uses the
 * guide's ports if they are free, and otherwise substitutes free ones.
 */
public final class QuickLocalCluster implements AutoCloseable {

    static final String CONFIG =
            """
            {
              "bucket_count": 4096,
              "write_mirror_replicas": true,
              "shard_groups": [
                {
                  "name": "sg0",
                  "primary": "http://127.0.0.1:7638",
                  "replicas": [
                    "http://127.0.0.1:7639"
                  ]
                },
                {
                  "name": "sg1",
                  "primary": "http://127.0.0.1:7640",
                  "replicas": [
                    "http://127.0.0.1:7641"
                  ]
                }
              ]
            }
            """;

    private static final List<String> SHARDS =
            List.of(
                    "lynse serve --host 127.0.0.1 --port 7638 --data-dir ./data/sg0-primary",
                    "lynse serve --host 127.0.0.1 --port 7639 --data-dir ./data/sg0-replica",
                    "lynse serve --host 127.0.0.1 --port 7640 --data-dir ./data/sg1-primary",
                    "lynse serve --host 127.0.0.1 --port 7641 --data-dir ./data/sg1-replica");

    private static final String COORDINATOR =
            """
            lynse serve \
              --role coordinator \
              --host 127.0.0.1 \
              --port 7637 \
              --cluster-config ./cluster.json \
              --cluster-state ./cluster_state.cache.json\
            """;

    private static final List<Integer> PORTS = List.of(7637, 7638, 7639, 7640, 7641);
    private static final Pattern GUIDE_PORT =
            Pattern.compile(PORTS.stream().map(String::valueOf).collect(Collectors.joining("|")));

    private final Path directory;
    private final List<Integer> ports;
    private final List<Node> nodes = new ArrayList<>();

    private QuickLocalCluster(Path directory, List<Integer> ports) {
        this.directory = directory;
        this.ports = ports;
    }

    /**
     * Starts the cluster.
     *
     * @param directory an empty directory in which the commands run
     */
    static QuickLocalCluster start(Path directory) throws IOException {
        var ports =
                PORTS.stream().allMatch(FreePorts::tryReserve)
                        ? PORTS
                        : FreePorts.find(PORTS.size());
        var cluster = new QuickLocalCluster(directory, ports);
        Files.writeString(cluster.directory.resolve("cluster.json"), cluster.withPorts(CONFIG));
        for (String command : SHARDS) {
            cluster.nodes.add(
                    Node.fromCommandLine(cluster.withPorts(command), cluster.directory).start());
        }
        cluster.nodes.add(
                Node.fromCommandLine(cluster.withPorts(COORDINATOR), cluster.directory)
                        .withVariables(SharedServers.TEMPORARY_SNAPSHOT_ROOT)
                        .start());
        try {
            cluster.nodes.forEach(Node::awaitReady);
        } catch (RuntimeException | Error notReady) {
            cluster.close();
            throw notReady;
        }
        return cluster;
    }

    Api coordinator() {
        return Api.at(ports.getFirst());
    }

    public List<Node> nodes() {
        return List.copyOf(nodes);
    }

    public Path directory() {
        return directory;
    }

    private String withPorts(String text) {
        // One pass, because a substitute such as 17639 contains one of the guide's ports.
        return GUIDE_PORT
                .matcher(text)
                .replaceAll(
                        port -> ports.get(PORTS.indexOf(Integer.valueOf(port.group()))).toString());
    }

    @Override
    public void close() {
        nodes.forEach(Node::close);
    }
}
