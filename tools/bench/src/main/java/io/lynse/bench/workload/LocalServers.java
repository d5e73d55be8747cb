package io.lynse.bench.workload;

import io.lynse.bench.ServerProcess;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** New servers on loopback. A size that this system does not report is NaN or empty. */
final class LocalServers implements AutoCloseable {

    private static final double KIB_PER_MIB = 1024;

    private static final String HEALTHY = "/api/v1/cluster/health?wait_for=healthy";

    private enum Port {
        HTTP,
        QDRANT_HTTP,
        QDRANT_GRPC,
        CLUSTER
    }

    private final Product product;
    private final String program;
    private final int nodes;
    private final boolean qdrantApi;
    private final Path directory;
    private final List<Integer> ports;
    private final List<ServerProcess> processes = new CopyOnWriteArrayList<>();
    private boolean closed;

    LocalServers(Product product, Path program, int nodes, boolean qdrantApi, Path directory)
            throws IOException {
        this.product = product;
        this.program = program.toAbsolutePath().toString();
        this.nodes = nodes;
        this.qdrantApi = qdrantApi;
        this.directory = directory;
        ports = ServerProcess.freePorts(nodes * Port.values().length);
    }

    List<URI> urls() {
        return urls(qdrantApi ? Port.QDRANT_GRPC : Port.HTTP);
    }

    List<URI> httpUrls() {
        return urls(Port.HTTP);
    }

    private List<URI> urls(Port kind) {
        return ports(kind).stream().map(port -> URI.create(url(port))).toList();
    }

    /**
     * Starts the nodes that are not running, and returns the seconds until all are ready.
     *
     * @param heap applies only to Lynse
     * @param variables Lynse's settings that differ from the defaults
     */
    double start(@Nullable String heap, Map<String, String> variables)
            throws IOException, InterruptedException {
        boolean bootstrap = product == Product.QDRANT && !Files.exists(home(0));
        long begin = System.nanoTime();
        for (int node = processes.size(); node < nodes; node++) {
            launch(node, heap, variables);
            // Qdrant's peers join one at a time. After a restart, they need a quorum to become
            // ready.
            if (bootstrap) awaitReady(node);
        }
        for (int node = 0; node < nodes; node++) awaitReady(node);
        return (System.nanoTime() - begin) / 1e9;
    }

    void stop() throws IOException, InterruptedException {
        for (ServerProcess process : processes) process.shutDown();
        processes.clear();
    }

    /** Waits until every Lynse node reports that all replicas are in sync. */
    void awaitHealthy() throws IOException, InterruptedException {
        if (product != Product.LYNSE) return;
        for (int node = 0; node < nodes; node++)
            processes.get(node).awaitReady(port(Port.HTTP, node), HEALTHY);
    }

    /** Ends the last node with SIGKILL. */
    synchronized void killLast() throws IOException {
        requireAlive();
        processes.removeLast().close();
    }

    void requireAlive() throws IOException {
        for (ServerProcess process : processes) process.requireAlive();
    }

    List<Long> pids() {
        return processes.stream().map(ServerProcess::pid).toList();
    }

    /**
     * Returns true if the command line, which only Linux shows in full, names no AOT cache for
     * Lynse.
     */
    boolean lacksAotCache() throws IOException {
        Path command = Path.of("/proc/" + pids().getFirst() + "/cmdline");
        return product == Product.LYNSE
                && Files.exists(command)
                && !Files.readString(command, StandardCharsets.ISO_8859_1).contains("-XX:AOTCache");
    }

    double anonymousMib() throws IOException {
        double bytes = 0;
        for (ServerProcess process : processes) {
            OptionalLong used = process.memoryBytes("RssAnon");
            bytes += used.isPresent() ? used.getAsLong() : Double.NaN;
        }
        return bytes / (1 << 20);
    }

    /** Returns the highest number of memory mappings of one node. */
    OptionalLong mappingsMax() throws IOException {
        return highestCount("maps", Files::lines);
    }

    /** Returns the highest number of file descriptors of one node. */
    OptionalLong openFilesMax() throws IOException {
        return highestCount("fd", Files::list);
    }

    private interface Entries {
        Stream<?> open(Path path) throws IOException;
    }

    private OptionalLong highestCount(String procFile, Entries entries) throws IOException {
        long highest = 0;
        for (long pid : pids()) {
            Path path = Path.of("/proc/" + pid, procFile);
            if (!Files.exists(path)) return OptionalLong.empty();
            try (Stream<?> all = entries.open(path)) {
                highest = Math.max(highest, all.count());
            }
        }
        return OptionalLong.of(highest);
    }

    /** Returns the number of data files of all nodes. Unlike a walk, find tolerates deletions. */
    long files() throws IOException {
        long files = 0;
        for (int node = 0; node < nodes; node++)
            files +=
                    execute("find", home(node).resolve("data").toString(), "-type", "f")
                            .lines()
                            .count();
        return files;
    }

    /**
     * Counts allocated blocks, because the lengths of sparse files would overstate the disk use.
     */
    double diskMib() throws IOException {
        double kib = 0;
        for (int node = 0; node < nodes; node++) {
            String size =
                    execute("du", "-sk", home(node).resolve("data").toString()).split("\\s", 2)[0];
            kib += size.isEmpty() ? Double.NaN : Long.parseLong(size);
        }
        return kib / KIB_PER_MIB;
    }

    /**
     * Flushes the page cache, and returns the data that the whole machine has written since it
     * booted.
     */
    static double writtenMib() throws IOException {
        Path counters = Path.of("/proc/vmstat");
        if (!Files.exists(counters)) return Double.NaN;
        execute("sync");
        return Files.readAllLines(counters).stream()
                .filter(line -> line.startsWith("pgpgout "))
                .mapToDouble(line -> Long.parseLong(line.replaceAll("\\D", "")) / KIB_PER_MIB)
                .findFirst()
                .orElse(Double.NaN);
    }

    @Override
    public synchronized void close() {
        closed = true;
        processes.forEach(ServerProcess::close);
    }

    private synchronized void launch(int node, @Nullable String heap, Map<String, String> variables)
            throws IOException {
        if (closed) throw new IOException("the benchmark was stopped");
        Files.createDirectories(home(node));
        processes.add(
                switch (product) {
                    case LYNSE -> launchLynse(node, heap, variables);
                    case QDRANT -> launchQdrant(node);
                    case VICTORIALOGS -> launchVictoriaLogs(node);
                });
    }

    private ServerProcess launchVictoriaLogs(int node) throws IOException {
        List<String> command =
                List.of(
                        program,
                        "-httpListenAddr=127.0.0.1:" + port(Port.HTTP, node),
                        "-storageDataPath=data",
                        // This is Lynse's default. Concurrent long queries take more than 30 s.
                        "-search.maxQueryDuration=5m");
        return new ServerProcess(command, home(node), Map.of());
    }

    private ServerProcess launchLynse(
            int node, @Nullable String heap, Map<String, String> variables) throws IOException {
        var settings = new ArrayList<String>();
        settings.add("listen: '127.0.0.1:%s'".formatted(port(Port.HTTP, node)));
        settings.add("data_dir: data");
        if (qdrantApi)
            settings.add(
                    "qdrant: {http_port: %s, grpc_port: %s}"
                            .formatted(port(Port.QDRANT_HTTP, node), port(Port.QDRANT_GRPC, node)));
        if (nodes > 1) settings.add(ServerProcess.clusterBlock(node, ports(Port.CLUSTER)));
        Files.write(home(node).resolve("node.yaml"), settings);
        String options = System.getenv().getOrDefault("LYNSE_JAVA_OPTS", "");
        var environment = new HashMap<>(variables);
        if (heap != null) environment.put("LYNSE_JAVA_OPTS", options + " -Xmx" + heap);
        return new ServerProcess(
                List.of(program, "server", "--config", "node.yaml"), home(node), environment);
    }

    private ServerProcess launchQdrant(int node) throws IOException {
        var command = new ArrayList<>(List.of(program, "--disable-telemetry"));
        if (nodes > 1) command.addAll(List.of("--uri", url(port(Port.CLUSTER, node))));
        if (node > 0) command.addAll(List.of("--bootstrap", url(port(Port.CLUSTER, 0))));
        return new ServerProcess(
                command,
                home(node),
                Map.of(
                        "QDRANT__TELEMETRY_DISABLED", "true",
                        "QDRANT__SERVICE__HOST", "127.0.0.1",
                        "QDRANT__SERVICE__HTTP_PORT", String.valueOf(port(Port.HTTP, node)),
                        "QDRANT__SERVICE__GRPC_PORT", String.valueOf(port(Port.QDRANT_GRPC, node)),
                        "QDRANT__STORAGE__STORAGE_PATH", home(node).resolve("data").toString(),
                        "QDRANT__CLUSTER__ENABLED", String.valueOf(nodes > 1),
                        "QDRANT__CLUSTER__P2P__PORT", String.valueOf(port(Port.CLUSTER, node))));
    }

    private void awaitReady(int node) throws IOException, InterruptedException {
        processes
                .get(node)
                .awaitReady(
                        port(Port.HTTP, node),
                        product == Product.VICTORIALOGS ? "/health" : "/readyz");
        // Qdrant opens its gRPC port independently of its readiness route.
        if (qdrantApi) processes.get(node).awaitListening(port(Port.QDRANT_GRPC, node));
    }

    private Path home(int node) {
        return directory.resolve("node-" + node).toAbsolutePath();
    }

    private List<Integer> ports(Port kind) {
        return ports.subList(kind.ordinal() * nodes, (kind.ordinal() + 1) * nodes);
    }

    private int port(Port kind, int node) {
        return ports(kind).get(node);
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private static String execute(String... command) throws IOException {
        Process process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try (InputStream output = process.getInputStream()) {
            return new String(output.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
