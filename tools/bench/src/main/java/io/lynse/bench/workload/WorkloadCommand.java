package io.lynse.bench.workload;

import io.lynse.bench.BenchFailedException;
import io.lynse.bench.cluster.FlagRange;
import io.lynse.bench.cluster.LoadTarget;
import io.lynse.error.IoErrors;
import io.lynse.files.CaBundle;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Callable;

import javax.net.ssl.SSLContext;

/** The options and the life cycle that the workloads share. */
abstract class WorkloadCommand implements Callable<Integer> {

    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(5);

    /** The heap of a node with the default resources of the Helm chart. */
    private static final String CHART_HEAP = "1536m";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli injects it
    private CommandSpec spec;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean help;

    @Option(
            names = "--server",
            paramLabel = "NAME",
            description =
                    "lynse (default), or the peer: victorialogs for agents, none for month, and"
                            + " otherwise qdrant")
    private Product product = Product.LYNSE;

    @Option(
            names = "--url",
            paramLabel = "URL",
            split = ",",
            description =
                    "running servers, used in turn: the HTTP port for agents, and otherwise the"
                            + " gRPC port of Qdrant's API; not for month and collections; default:"
                            + " start new servers on loopback")
    private List<URI> urls = new ArrayList<>();

    @Option(
            names = "--api-key",
            paramLabel = "KEY",
            defaultValue = "${env:LYNSE_API_KEY}",
            description = "bearer token for --url (for Lynse also LYNSE_API_KEY)")
    private @Nullable String apiKey;

    @Option(
            names = "--tls-authority",
            paramLabel = "FILE",
            defaultValue = "${env:LYNSE_TLS_AUTHORITY}",
            description = "PEM CA certificates to trust for https:// (LYNSE_TLS_AUTHORITY)")
    private @Nullable String authority;

    @Option(
            names = "--program",
            paramLabel = "FILE",
            description =
                    "the server to start; default for Lynse: the launcher of this installation")
    private @Nullable Path program;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description =
                    "nodes to start, 1 (default) or 3; with --url, Qdrant's replication factor, by"
                            + " default the number of URLs")
    private @Nullable Integer nodes;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            description =
                    "maximum heap of each started Lynse node, such as 1g; default: 1536m for month"
                            + " and collections, and otherwise the launcher's")
    private @Nullable String heap;

    @Option(
            names = "--time-scale",
            paramLabel = "FACTOR",
            description = "multiplies the length of every measurement and pause; default 1")
    private double timeScale = 1;

    @Option(
            names = "--scratch",
            paramLabel = "DIR",
            description =
                    "directory for the encoded requests and the started servers; default: the"
                            + " temporary directory")
    private Path scratch = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--json",
            description =
                    "print the table to standard error, and only the JSON object to standard"
                            + " output")
    private boolean json;

    private final Product peer;

    /** A workload without a peer passes {@link Product#LYNSE}. */
    WorkloadCommand(Product peer) {
        this.peer = peer;
    }

    /** Throws {@link IllegalArgumentException} if an option of the workload is invalid. */
    abstract void validate();

    abstract void measure(WorkloadRun run) throws IOException, InterruptedException;

    @Override
    public final Integer call() throws InterruptedException {
        List<LoadTarget> targets;
        try {
            validateServers();
            validate();
            targets = givenTargets();
        } catch (IllegalArgumentException | GeneralSecurityException invalid) {
            throw new ParameterException(spec.commandLine(), invalid.getMessage());
        }
        try {
            return execute(newRun(targets));
        } catch (IOException failure) {
            throw new BenchFailedException(
                    "cannot run the benchmark in " + scratch + ": " + IoErrors.describe(failure),
                    failure);
        }
    }

    final @Nullable String heap() {
        return heap;
    }

    final String heapOrChartDefault() {
        return heap == null ? CHART_HEAP : heap;
    }

    /** Refuses running servers, for a workload that restarts or kills its servers. */
    final void refuseUrls() {
        require(
                urls.isEmpty(),
                "--url is not supported, because bench " + spec.name() + " restarts its servers");
    }

    final void validateHeap(String flag, @Nullable String size) {
        if (size == null) return;
        require(
                urls.isEmpty() && product == Product.LYNSE,
                flag + " applies only to Lynse nodes that the benchmark starts");
        require(size.matches("[1-9]\\d*[mMgG]"), flag + " must be a size such as 512m or 2g");
    }

    static void require(boolean condition, String message) {
        if (!condition) throw new IllegalArgumentException(message);
    }

    /** Returns a file of the installation whose launcher started this process. */
    static Path installed(String file) {
        return Path.of(System.getProperty("lynse.home", "."), file);
    }

    static List<LoadTarget> localTargets(List<URI> urls) {
        return urls.stream().map(url -> new LoadTarget(url, null, REQUEST_TIMEOUT, null)).toList();
    }

    final Product product() {
        return product;
    }

    final boolean hasUrls() {
        return !urls.isEmpty();
    }

    private int nodes() {
        return nodes == null ? Math.max(1, urls.size()) : nodes;
    }

    private Path program() {
        return program == null ? installed("bin/lynse") : program;
    }

    private void validateServers() {
        require(
                product == Product.LYNSE || product == peer,
                "--server must be " + Product.LYNSE + (peer == Product.LYNSE ? "" : " or " + peer));
        FlagRange.require("--time-scale", timeScale, 0.0001, 100);
        validateHeap("--heap", heap);
        if (!urls.isEmpty()) {
            require(program == null, "--program cannot be combined with --url");
            FlagRange.require("--nodes", nodes(), 1, 100);
            return;
        }
        require(nodes() == 1 || nodes() == 3, "--nodes must be 1 or 3");
        require(
                nodes() == 1 || product != Product.VICTORIALOGS,
                "--nodes must be 1 for VictoriaLogs; use --url to measure a cluster");
        require(
                program != null || product == Product.LYNSE,
                "--server " + product + " needs --program or --url");
        require(
                Files.isRegularFile(program()) && Files.isExecutable(program()),
                "--program " + program() + " is not an executable file");
    }

    private List<LoadTarget> givenTargets() throws GeneralSecurityException {
        if (urls.isEmpty()) return List.of();
        SSLContext tls =
                authority == null || authority.isEmpty()
                        ? SSLContext.getDefault()
                        : CaBundle.read("--tls-authority " + authority, Path.of(authority))
                                .context();
        // A peer must not receive Lynse's key from the environment.
        boolean sendsKey =
                product == Product.LYNSE
                        || spec.commandLine().getParseResult().hasMatchedOption("--api-key");
        return urls.stream()
                .map(url -> new LoadTarget(url, sendsKey ? apiKey : null, REQUEST_TIMEOUT, tls))
                .toList();
    }

    private WorkloadRun newRun(List<LoadTarget> given) throws IOException {
        Path directory =
                Files.createTempDirectory(Files.createDirectories(scratch), "lynse-bench-");
        LocalServers local =
                given.isEmpty()
                        ? new LocalServers(
                                product, program(), nodes(), peer == Product.QDRANT, directory)
                        : null;
        List<LoadTarget> targets = local == null ? given : localTargets(local.urls());
        PrintWriter err = spec.commandLine().getErr();
        return new WorkloadRun(
                new WorkloadRun.Settings(product, nodes(), targets, timeScale, directory),
                local,
                new Report(json ? err : spec.commandLine().getOut()),
                err);
    }

    private int execute(WorkloadRun run) throws IOException, InterruptedException {
        // The hook runs on Ctrl-C and SIGTERM.
        Runtime.getRuntime().addShutdownHook(new Thread(run::close, "bench-cleanup"));
        try {
            measure(run);
        } catch (IOException failure) {
            run.fail(IoErrors.describe(failure));
            run.requireAlive();
        } finally {
            run.close();
        }
        var result = new LinkedHashMap<String, Object>();
        result.put("benchmark", spec.name());
        result.put("server", product.toString());
        result.put("nodes", nodes());
        result.put("cores", Runtime.getRuntime().availableProcessors());
        result.put("time_scale", timeScale);
        result.put("results", run.report().rows());
        result.put("errors", run.errors());
        spec.commandLine().getOut().println(JsonMapper.shared().writeValueAsString(result));
        return run.errors().isEmpty() ? 0 : 1;
    }
}
