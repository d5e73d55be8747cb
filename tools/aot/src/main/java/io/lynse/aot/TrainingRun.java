package io.lynse.aot;

import io.lynse.error.IoErrors;
import io.lynse.model.cluster.GrpcPort;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Creates the AOT caches of the services. Each service runs as in production, on loopback ports and
 * temporary data, and receives a {@link TrainingWorkload} while its JVM records the loaded classes.
 *
 * <p>The shard service and the coordinator train each other: the shard service's JVM runs a
 * standalone node and the two members of the coordinator's shard group. The JVM of the equal node
 * runs a cluster of two, and a single node.
 */
public final class TrainingRun {

    private static final String SHARD = "lynse-shard-service";
    private static final String COORDINATOR = "lynse-coordinator-service";
    private static final String NODE = "lynse-node";

    /** With their gRPC ports, these ports are below the range of outgoing connections. */
    private static final int PORT_MIN = 20_000;

    private static final int PORT_MAX = 22_700;
    private static final int PORT_ATTEMPTS = 100;

    private final Set<Integer> ports = new HashSet<>();

    private TrainingRun() {}

    /**
     * Trains the services, and exits with code 1 if any step fails.
     *
     * @param args the directories of the unpacked services, each in {@code MODULE/target}
     */
    public static void main(String[] args) throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(TrainingRun::killChildren));
        var services = new HashMap<String, TrainedService>();
        for (String directory : args) {
            Path start = Path.of(directory);
            services.put(
                    start.getName(start.getNameCount() - 3).toString(), new TrainedService(start));
        }
        var run = new TrainingRun();
        TrainedService node = services.get(NODE);
        try {
            inParallel(
                    () -> run.trainCluster(services.get(SHARD), services.get(COORDINATOR)),
                    () -> {
                        if (node != null) run.trainEqualNode(node);
                    });
        } catch (IOException failed) {
            System.err.println("the training run failed: " + IoErrors.describe(failed));
            System.exit(1);
        }
        System.exit(0);
    }

    private static void killChildren() {
        ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
    }

    private void trainCluster(@Nullable TrainedService shard, @Nullable TrainedService coordinator)
            throws IOException, InterruptedException {
        int standalone = freePort();
        List<Integer> members = List.of(freePort(), freePort());
        if (shard == null) {
            if (coordinator == null) return;
            // Without shard nodes, the coordinator exits when its search for the cluster ends.
            Process alone = startCoordinator(coordinator, freePort(), freePort(), members, 1);
            alone.waitFor();
            coordinator.createCache(alone);
            return;
        }
        Process nodes =
                shard.record(
                        "io.lynse.shard.app.TrainingNodes",
                        Stream.concat(members.stream(), Stream.of(standalone))
                                .map(String::valueOf)
                                .toList(),
                        Map.of());
        Task trainStandalone =
                () -> new TrainingWorkload(standalone, null, nodes::isAlive).run("standalone");
        if (coordinator == null) {
            trainStandalone.run();
            shard.createCache(nodes);
            return;
        }
        int port = freePort();
        int qdrant = freePort();
        Process front = startCoordinator(coordinator, port, qdrant, members, 300);
        var workload = new TrainingWorkload(port, null, () -> front.isAlive() && nodes.isAlive());
        inParallel(trainStandalone, () -> workload.run("cluster"));
        new QdrantWorkload(qdrant, null, front::isAlive).run();
        workload.trySwitchover("sg0");
        inParallel(() -> coordinator.createCache(front), () -> shard.createCache(nodes));
    }

    private void trainEqualNode(TrainedService node) throws IOException, InterruptedException {
        int seed = freePort();
        int single = freePort();
        int qdrant = freePort();
        Files.writeString(
                node.file("a.yaml"),
                clusterNode("a", seed, seed)
                        + "qdrant: {http_port: %d, grpc_port: %d}"
                                .formatted(qdrant, GrpcPort.of(qdrant)));
        Files.writeString(node.file("b.yaml"), clusterNode("b", freePort(), seed));
        Files.writeString(
                node.file("single.yaml"), "data_dir: single\nlisten: 127.0.0.1:" + single);
        // A server starts this run by itself, so the port must not be open to the machine's other
        // users.
        String key = UUID.randomUUID().toString();
        Process process =
                node.record(
                        "io.lynse.node.app.TrainingServers",
                        List.of("a.yaml", "b.yaml", "single.yaml"),
                        Map.of("LYNSE_API_KEY", key));
        var cluster = new TrainingWorkload(seed, key, process::isAlive);
        new TrainingWorkload(single, key, process::isAlive).run("standalone");
        cluster.awaitReplica();
        cluster.run("cluster");
        new QdrantWorkload(qdrant, key, process::isAlive).run();
        node.createCache(process);
    }

    private static String clusterNode(String id, int port, int seedPort) {
        return """
        listen: 127.0.0.1:%2$d
        data_dir: %1$s
        cluster:
          node_id: %1$s
          roles: [meta, ingest, query]
          grpc_port: %3$d
          seeds: ["127.0.0.1:%4$d"]
          groups: 2
          replication_factor: 2
        """
                .formatted(id, port, GrpcPort.of(port), GrpcPort.of(seedPort));
    }

    /** Starts a coordinator of one shard group, whose first member owns the metadata. */
    private static Process startCoordinator(
            TrainedService coordinator,
            int port,
            int qdrantPort,
            List<Integer> members,
            int waitSeconds)
            throws IOException {
        List<String> uris = members.stream().map(member -> '"' + uri(member) + '"').toList();
        Files.writeString(
                coordinator.file("cluster.json"),
                """
                {"shard_groups": [{"name": "sg0", "primary": %s, "replicas": %s}]}
                """
                        .formatted(uris.getFirst(), uris.subList(1, uris.size())));
        return coordinator.record(
                "io.lynse.coordinator.app.CoordinatorMain",
                List.of(
                        "--role=coordinator",
                        "--host=127.0.0.1",
                        "--port=" + port,
                        "--qdrant-http-port=" + qdrantPort,
                        "--qdrant-grpc-port=" + GrpcPort.of(qdrantPort),
                        "--cluster-config=cluster.json",
                        "--cluster-state=state.json",
                        "--metadata-wait-secs=" + waitSeconds),
                Map.of());
    }

    private static String uri(int port) {
        return "http://127.0.0.1:" + port;
    }

    /** Returns an HTTP port that is free, as is its gRPC port. */
    private synchronized int freePort() throws IOException {
        for (int attempt = 0; attempt < PORT_ATTEMPTS; attempt++) {
            int port = ThreadLocalRandom.current().nextInt(PORT_MIN, PORT_MAX);
            if (ports.add(port) && isFree(port) && isFree(GrpcPort.of(port))) return port;
        }
        throw new IOException("no loopback port from " + PORT_MIN + " to " + PORT_MAX + " is free");
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    /** Runs the tasks, and throws the first failure without waiting for the other tasks. */
    private static void inParallel(Task... tasks) throws IOException, InterruptedException {
        var threads = Executors.newVirtualThreadPerTaskExecutor();
        var done = new ExecutorCompletionService<Boolean>(threads);
        try {
            for (Task task : tasks) {
                var _ =
                        done.submit(() -> {
                            task.run();
                            return true;
                        });
            }
            for (int i = 0; i < tasks.length; i++) done.take().get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed);
        } finally {
            threads.shutdownNow();
        }
    }
}
