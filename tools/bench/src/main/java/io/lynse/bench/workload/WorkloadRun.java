package io.lynse.bench.workload;

import io.lynse.bench.cluster.CpuMeter;
import io.lynse.bench.cluster.LoadTarget;
import io.lynse.error.IoErrors;
import io.lynse.files.FileTrees;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;

import java.io.IOException;
import java.io.PrintWriter;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The servers, files and results of one run. A failed request ends the run. After a wrong answer,
 * the run continues, and fails at its end.
 */
final class WorkloadRun {

    record Settings(
            Product product,
            int nodes,
            List<LoadTarget> targets,
            double timeScale,
            Path directory) {}

    /** A finished window, and its row, which a warm-up does not print. */
    record Measurement(ClosedLoop.Outcome outcome, Report.Row row, long startNanos) {
        void print() {
            row.print();
        }

        double secondsSinceStart() {
            return (System.nanoTime() - startNanos) / 1e9;
        }
    }

    private final Settings settings;
    private final @Nullable LocalServers local;
    private final Report report;
    private final PrintWriter log;
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final String dataName =
            "lynse_bench_" + HexFormat.of().toHexDigits(new SecureRandom().nextLong());
    private @Nullable Requests cleanup;

    /** The server for logs beside a peer that has only vectors. */
    private volatile @Nullable LocalServers victoriaLogs;

    private double writtenMibAtStart;

    WorkloadRun(Settings settings, @Nullable LocalServers local, Report report, PrintWriter log) {
        this.settings = settings;
        this.local = local;
        this.report = report;
        this.log = log;
    }

    Settings settings() {
        return settings;
    }

    Report report() {
        return report;
    }

    List<String> errors() {
        return errors;
    }

    /**
     * Returns a random name for the run's collection or stream, so that existing data is never
     * used.
     */
    String dataName() {
        return dataName;
    }

    boolean startsServers() {
        return local != null;
    }

    /** Returns the servers of a run that starts them. */
    LocalServers servers() {
        return Objects.requireNonNull(local);
    }

    /** Returns the servers that receive requests, which omits a killed node. */
    private List<LoadTarget> runningTargets() {
        List<LoadTarget> all = settings.targets();
        return local == null ? all : all.subList(0, local.pids().size());
    }

    void log(String message) {
        log.println("lynse bench: " + message);
        log.flush();
    }

    void fail(String message) {
        errors.add(message);
        log(message);
    }

    /**
     * Stores request bodies in a mapped file, where they cause no work for the garbage collector.
     */
    List<ByteBuffer> store(Stream<byte[]> bodies) throws IOException {
        Path path = Files.createTempFile(settings.directory(), "requests-", "");
        try (var file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            var offsets = new ArrayList<>(List.of(0L));
            for (Iterator<byte[]> each = bodies.iterator(); each.hasNext(); ) {
                for (var body = ByteBuffer.wrap(each.next()); body.hasRemaining(); )
                    file.write(body);
                offsets.add(file.position());
            }
            file.force(false); // The writeback would otherwise delay a server's fsync.
            MemorySegment all =
                    file.map(FileChannel.MapMode.READ_ONLY, 0, file.size(), Arena.ofAuto());
            all.load();
            return IntStream.range(1, offsets.size())
                    .mapToObj(i ->
                            all.asSlice(offsets.get(i - 1), offsets.get(i) - offsets.get(i - 1))
                                    .asByteBuffer())
                    .toList();
        }
    }

    /** Starts the servers, unless the user has given URLs. */
    void start(@Nullable String heap) throws IOException, InterruptedException {
        start(heap, Map.of());
    }

    void start(@Nullable String heap, Map<String, String> variables)
            throws IOException, InterruptedException {
        if (local == null) return;
        writtenMibAtStart = LocalServers.writtenMib();
        report.row("start").put("ready_s", local.start(heap, variables)).print();
        if (local.lacksAotCache())
            log("the nodes have no AOT cache, so they start slowly; run lynse prepare first");
    }

    /** Starts VictoriaLogs beside the other servers. The CPU times and sizes then include it. */
    void startVictoriaLogs(Path program) throws IOException, InterruptedException {
        var server =
                new LocalServers(
                        Product.VICTORIALOGS,
                        program,
                        1,
                        false,
                        settings.directory().resolve("logs"));
        victoriaLogs = server;
        server.start(null, Map.of());
    }

    /** Returns the started servers that store the logs of a run that also has vectors. */
    List<LoadTarget> logTargets() {
        return WorkloadCommand.localTargets(allServers().getLast().httpUrls());
    }

    private List<LocalServers> allServers() {
        if (local == null) return List.of();
        LocalServers logs = victoriaLogs;
        return logs == null ? List.of(local) : List.of(local, logs);
    }

    void restart(@Nullable String heap) throws IOException, InterruptedException {
        restart(heap, Map.of()).print();
    }

    /** Stops all servers gracefully and starts them. Returns the row of the restart. */
    Report.Row restart(@Nullable String heap, Map<String, String> variables)
            throws IOException, InterruptedException {
        servers().stop();
        return report.row("restart").put("ready_s", servers().start(heap, variables));
    }

    void requireAlive() throws IOException {
        for (LocalServers servers : allServers()) servers.requireAlive();
    }

    /** Registers the request that deletes the run's data from servers that outlive the run. */
    synchronized void deleteAtEnd(Requests request) {
        if (local == null) cleanup = request;
    }

    double scaled(double seconds) {
        return seconds * settings.timeScale();
    }

    void pause(double seconds) throws InterruptedException {
        Thread.sleep((long) (1_000 * scaled(seconds)));
    }

    /** Repeats the requests for the scaled time. */
    Measurement repeat(String name, Requests requests, int clients, double seconds)
            throws IOException, InterruptedException {
        return measure(name, requests, ClosedLoop.Plan.timed(clients, scaled(seconds)));
    }

    Measurement sendOnce(String name, Requests requests, int clients)
            throws IOException, InterruptedException {
        return measure(name, requests, ClosedLoop.Plan.once(clients, requests.count()));
    }

    Measurement measure(String name, Requests requests, ClosedLoop.Plan plan)
            throws IOException, InterruptedException {
        System.gc(); // An empty young generation usually lasts for the whole window.
        long collections = collections();
        CpuMeter cpu = cpuMeter();
        long startNanos = System.nanoTime();
        ClosedLoop.Outcome outcome;
        try {
            outcome = new ClosedLoop(runningTargets(), requests, plan).run();
        } catch (IOException failure) {
            throw new IOException(name + ": " + IoErrors.describe(failure), failure);
        }
        int count = outcome.requests();
        Report.Row row =
                report.row(name)
                        .put("client_cpu_ms", 1e3 * cpu.generatorSeconds() / count)
                        .put("server_cpu_ms", 1e3 * serverSeconds(cpu) / count)
                        .put("client_collections", collections() - collections)
                        .putWindow(outcome.millis(), outcome.seconds());
        verify(name, requests, outcome);
        return new Measurement(outcome, row, startNanos);
    }

    void verify(String name, Requests requests, ClosedLoop.Outcome outcome) {
        for (int i = 0; i < outcome.responses().size(); i++) {
            try {
                requests.verifier().verify(i, outcome.responses().get(i));
            } catch (IOException | JacksonException wrong) {
                fail(name + ": wrong answer to request " + i + ": " + IoErrors.describe(wrong));
                return;
            }
        }
    }

    CpuMeter cpuMeter() throws IOException {
        return new CpuMeter(
                allServers().stream().flatMap(servers -> servers.pids().stream()).toList());
    }

    /** Returns the CPU time of all started servers, or NaN if there are none. */
    double serverSeconds(CpuMeter cpu) throws IOException {
        return local == null ? Double.NaN : Arrays.stream(cpu.serverSeconds()).sum();
    }

    /** Lets the started servers rest, and then measures their CPU time and sizes. */
    Report.Row idle(double restSeconds, double seconds) throws IOException, InterruptedException {
        pause(restSeconds);
        CpuMeter cpu = cpuMeter();
        pause(seconds);
        return withSizes(
                report.row("idle").put("cpu_percent", 100 * serverSeconds(cpu) / scaled(seconds)));
    }

    /** Adds the memory and disk use of all started servers. */
    Report.Row withSizes(Report.Row row) throws IOException {
        if (local == null) return row;
        double memoryMib = 0;
        double diskMib = 0;
        for (LocalServers servers : allServers()) {
            memoryMib += servers.anonymousMib();
            diskMib += servers.diskMib();
        }
        return row.put("memory_mib", memoryMib)
                .put("disk_mib", diskMib)
                .put("written_mib", LocalServers.writtenMib() - writtenMibAtStart);
    }

    /** Removes the run's servers, data and files. A second call has no effect. */
    synchronized void close() {
        try {
            if (cleanup != null) cleanup.sendFirst(settings.targets().getFirst());
        } catch (IOException failure) {
            log(
                    "cannot delete "
                            + dataName
                            + "; delete it if it exists: "
                            + IoErrors.describe(failure));
        }
        cleanup = null;
        allServers().forEach(LocalServers::close);
        FileTrees.deleteUnchecked(settings.directory());
    }

    private static long collections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }
}
