package io.lynse.bench.workload;

import io.lynse.bench.Samples;
import io.lynse.bench.cluster.FlagRange;
import io.lynse.bench.cluster.ScaledDataSet;
import io.qdrant.client.grpc.Collections.CollectionInfo;
import io.qdrant.client.grpc.Collections.CollectionStatus;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.KeywordIndexParams;
import io.qdrant.client.grpc.Collections.Modifier;
import io.qdrant.client.grpc.Collections.PayloadIndexParams;
import io.qdrant.client.grpc.Collections.SparseVectorParams;
import io.qdrant.client.grpc.Collections.TextIndexParams;
import io.qdrant.client.grpc.Collections.TokenizerType;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.Points.FieldType;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;

/** The {@code lynse bench application} command. */
@Command(
        name = "application",
        description =
                "Loads chunks of documents into Lynse or Qdrant over gRPC, and measures the reads"
                        + " and writes of a retrieval application, and a restart.")
public final class ApplicationBenchCommand extends WorkloadCommand {

    private static final int BATCH_POINTS = 128;
    private static final int REPLACED_DOCUMENTS_MAX = 900;
    private static final int DISTINCT_PUSHES = 2_500;
    private static final int CLIENTS = 4;
    private static final double READ_SECONDS = 4;
    private static final double WRITE_SECONDS = 8;
    private static final double MIXED_SECONDS = 30;
    private static final double DOCUMENTS_PER_SECOND = 10;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "directory of the source data set, as for lynse bench engine; default: the"
                            + " sample of 5,000 rows")
    private Path directory = installed("samples/debian-packages");

    @Option(
            names = "--points",
            paramLabel = "N",
            description = "number of chunks, a multiple of 20; default 200000")
    private int points = 200_000;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "seed of the generated data; default 1")
    private long seed = 1;

    @Option(
            names = "--restart-heap",
            paramLabel = "SIZE",
            description =
                    "maximum heap of each Lynse node after the restart; default: as before it")
    private @Nullable String restartHeap;

    @Option(
            names = "--logs",
            paramLabel = "FILE",
            arity = "1..*",
            description =
                    "samples of plain text logs, as for bench agents; measures searches beside log"
                            + " agents and a dashboard, instead of each kind of request alone")
    private List<Path> logFiles = new ArrayList<>();

    @Option(
            names = "--logs-program",
            paramLabel = "FILE",
            description =
                    "with --logs and --server qdrant: the VictoriaLogs to start beside Qdrant")
    private @Nullable Path logsProgram;

    public ApplicationBenchCommand() {
        super(Product.QDRANT);
    }

    @Override
    void validate() {
        FlagRange.require("--points", points, 200, 100_000_000);
        require(
                points % Documents.CHUNKS == 0,
                "--points must be a multiple of " + Documents.CHUNKS);
        validateHeap("--restart-heap", restartHeap);
        boolean combined = !logFiles.isEmpty();
        require(!combined || !hasUrls(), "--logs cannot be combined with --url");
        require(!combined || restartHeap == null, "--logs cannot be combined with --restart-heap");
        PodLogs.validate(logFiles);
        if (!combined || product() == Product.LYNSE) {
            require(logsProgram == null, "--logs-program needs --logs and --server qdrant");
        } else {
            require(
                    logsProgram != null && Files.isExecutable(logsProgram),
                    "--logs-program must name the executable file of VictoriaLogs");
        }
    }

    @Override
    void measure(WorkloadRun run) throws IOException, InterruptedException {
        run.log("encoding the requests for " + points + " points");
        var random = new SplittableRandom(seed);
        var documents =
                new Documents(new ScaledDataSet(directory, 1), points / Documents.CHUNKS, random);
        var collection = new QdrantCollection(run);
        var requests = new ApplicationRequests(documents, collection, random);
        Requests upserts = collection.upserts(points, BATCH_POINTS, documents::point);
        if (!logFiles.isEmpty()) {
            var pushes = new LivePushes(run, logFiles, 1 + (int) run.scaled(DISTINCT_PUSHES), seed);
            run.start(heap());
            if (logsProgram != null) run.startVictoriaLogs(logsProgram);
            create(collection, documents.dimension());
            new CombinedWorkload(run, requests.read(ApplicationRequests.HYBRID_OF_TENANT), pushes)
                    .measure(() -> load(run, collection, upserts));
            collection.verifyCount(points);
            return;
        }
        List<List<List<PointId>>> exact = requests.exactNeighbors();
        Requests tags = requests.tags(RandomRotation.permutation(documents.count(), random));
        int[] order = RandomRotation.permutation(documents.count(), random);
        int replaced = Math.min(REPLACED_DOCUMENTS_MAX, order.length);
        Requests steadyWrites = requests.replacements(Arrays.copyOf(order, replaced / 3));
        Requests replacements =
                requests.replacements(Arrays.copyOfRange(order, replaced / 3, replaced));

        run.start(heap());
        create(collection, documents.dimension());
        load(run, collection, upserts);
        measureReads(run, requests, "loaded");
        printSizes(run, collection, "loaded");
        for (String read : ApplicationRequests.RECALL_READS) {
            int position = ApplicationRequests.RECALL_READS.indexOf(read);
            collection.measureRecall(
                    "recall: " + read,
                    requests.read(read),
                    exact.stream().map(ofQuery -> ofQuery.get(position)).toList());
        }

        measureMixed(run, requests.searchesBesideWrites(), steadyWrites);
        run.repeat("writes: replace a document", replacements, 1, WRITE_SECONDS).print();
        run.repeat("writes: tag a document", tags, 1, WRITE_SECONDS).print();
        run.repeat(
                        "writes: dense, afterwards",
                        requests.read(ApplicationRequests.DENSE),
                        CLIENTS,
                        READ_SECONDS)
                .print();
        awaitIndexes(run, collection);
        printSizes(run, collection, "writes");

        if (!run.startsServers()) return;
        run.restart(restartHeap == null ? heap() : restartHeap);
        awaitIndexes(run, collection);
        measureReads(run, requests, "restarted");
        printSizes(run, collection, "restarted");
        run.idle(30, 10).print();
    }

    private static void create(QdrantCollection collection, int dimension) throws IOException {
        CreateCollection.Builder definition =
                CreateCollection.newBuilder().setQuantizationConfig(QdrantCollection.INT8);
        definition
                .getVectorsConfigBuilder()
                .getParamsMapBuilder()
                .putMap(
                        "dense",
                        VectorParams.newBuilder()
                                .setSize(dimension)
                                .setDistance(Distance.Cosine)
                                .build());
        definition
                .getSparseVectorsConfigBuilder()
                .putMap(
                        "sparse",
                        SparseVectorParams.newBuilder().setModifier(Modifier.Idf).build());
        collection.create(definition);
        collection.createIndex(
                "metadata.tenant",
                FieldType.FieldTypeKeyword,
                PayloadIndexParams.newBuilder()
                        .setKeywordIndexParams(KeywordIndexParams.newBuilder().setIsTenant(true)));
        collection.createIndex("metadata.doc_id", FieldType.FieldTypeKeyword, null);
        collection.createIndex("metadata.created", FieldType.FieldTypeInteger, null);
        // By default, Qdrant would add graph links for every frequent word.
        collection.createIndex(
                "page_content",
                FieldType.FieldTypeText,
                PayloadIndexParams.newBuilder()
                        .setTextIndexParams(
                                TextIndexParams.newBuilder()
                                        .setTokenizer(TokenizerType.Word)
                                        .setEnableHnsw(false)));
    }

    private static void load(WorkloadRun run, QdrantCollection collection, Requests upserts)
            throws IOException, InterruptedException {
        WorkloadRun.Measurement load = run.sendOnce("load", upserts, 2);
        awaitIndexes(run, collection);
        run.withSizes(
                        load.row()
                                .put("acknowledged_s", load.outcome().seconds())
                                .put("indexed_s", load.secondsSinceStart()))
                .print();
    }

    /** Checks twice, because a server can be green between two builds. */
    private static void awaitIndexes(WorkloadRun run, QdrantCollection collection)
            throws IOException, InterruptedException {
        Predicate<CollectionInfo> idle = info -> info.getStatus() != CollectionStatus.Yellow;
        do {
            collection.await(idle);
            run.pause(2);
        } while (!collection.holdsEverywhere(idle));
    }

    private static void measureReads(WorkloadRun run, ApplicationRequests requests, String phase)
            throws IOException, InterruptedException {
        Requests dense = requests.read(ApplicationRequests.DENSE);
        run.repeat(phase + ": first seconds", dense, CLIENTS, READ_SECONDS).print();
        run.repeat(phase + ": warm-up", dense, CLIENTS, 4 * READ_SECONDS).print();
        for (String read : requests.readNames()) {
            String name = phase + ": " + read;
            // The longest request of the warm-up shows an index that is built on demand.
            Samples warmUp =
                    run.repeat(name, requests.read(read), CLIENTS, READ_SECONDS).outcome().millis();
            run.repeat(name, requests.read(read), CLIENTS, READ_SECONDS)
                    .row()
                    .put("warm_up_max_ms", warmUp.percentile(100))
                    .print();
        }
    }

    private static void measureMixed(WorkloadRun run, Requests searches, Requests writes)
            throws IOException, InterruptedException {
        String name = "writes: " + ApplicationRequests.HYBRID_OF_TENANT;
        var plan = ClosedLoop.Plan.paced(1, DOCUMENTS_PER_SECOND, run.scaled(MIXED_SECONDS));
        try (var executor = Executors.newSingleThreadExecutor()) {
            Future<ClosedLoop.Outcome> writer =
                    executor.submit(
                            () -> new ClosedLoop(run.settings().targets(), writes, plan).run());
            Report.Row row = run.repeat(name, searches, CLIENTS, MIXED_SECONDS).row();
            ClosedLoop.Outcome written = writer.get();
            run.verify(name, writes, written);
            row.put("documents", written.requests())
                    .put("write_p50_ms", written.millis().median())
                    .print();
        } catch (ExecutionException failure) {
            throw new IOException(name + ": " + failure.getMessage(), failure);
        }
    }

    private void printSizes(WorkloadRun run, QdrantCollection collection, String phase)
            throws IOException {
        collection.verifyCount(points);
        run.withSizes(run.report().row(phase + ": sizes").put("points", points)).print();
    }
}
