package io.lynse.bench.workload;

import io.lynse.bench.cluster.FlagRange;
import io.lynse.bench.cluster.ScaledDataSet;
import io.qdrant.client.ConditionFactory;
import io.qdrant.client.PointIdFactory;
import io.qdrant.client.ValueFactory;
import io.qdrant.client.grpc.Collections.CollectionInfo;
import io.qdrant.client.grpc.Collections.CollectionStatus;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points.FieldType;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.ScoredPoint;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The {@code lynse bench vectors} command. */
@Command(
        name = "vectors",
        description =
                "Loads embeddings with payloads into Lynse or Qdrant over gRPC, and measures"
                        + " searches, single writes and the idle servers.")
public final class VectorsBenchCommand extends WorkloadCommand {

    private static final List<String> FIELDS = List.of("name", "section", "description");
    private static final String FILTERED_SECTION = "python";
    private static final int BATCH_ROWS = 256;
    private static final int SINGLE_ROWS = 30_000;
    private static final int SINGLE_ID_MIN = 100_000;
    private static final int RECALL_QUERIES = 300;

    /** With this beam, Qdrant has about the recall of Lynse's defaults. */
    private static final int QDRANT_BEAM = 64;

    /** A smaller collection can stay below a server's threshold for building a graph. */
    private static final int ALWAYS_INDEXED_ROWS = 50_000;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "directory of a data set, as for lynse bench engine; default: the sample of"
                            + " 5,000 rows")
    private Path directory = installed("samples/debian-packages");

    @Option(
            names = "--scale",
            paramLabel = "N",
            description = "use N times the rows, as lynse bench cluster does; default 1")
    private int scale = 1;

    private record Prepared(
            Requests load,
            Requests searches,
            Requests filtered,
            Requests writes,
            List<List<PointId>> exact) {}

    public VectorsBenchCommand() {
        super(Product.QDRANT);
    }

    @Override
    void validate() {
        FlagRange.require("--scale", scale, 1, 1_000);
    }

    @Override
    void measure(WorkloadRun run) throws IOException, InterruptedException {
        var data = new ScaledDataSet(directory, scale);
        var collection = new QdrantCollection(run);
        boolean qdrant = run.settings().product() == Product.QDRANT;
        run.log("encoding the requests for " + data.rows() + " rows");
        Prepared requests = prepare(data, collection, qdrant);
        run.start(heap());
        CreateCollection.Builder definition = CreateCollection.newBuilder();
        definition
                .getVectorsConfigBuilder()
                .getParamsBuilder()
                .setSize(data.dimension())
                .setDistance(Distance.Dot);
        if (qdrant) definition.setQuantizationConfig(QdrantCollection.INT8);
        collection.create(definition);
        collection.createIndex("section", FieldType.FieldTypeKeyword, null);

        WorkloadRun.Measurement load = run.sendOnce("load", requests.load(), 2);
        collection.await(info -> isIndexed(info, data.rows()));
        load.row()
                .put("rows", data.rows())
                .put("acknowledged_s", load.outcome().seconds())
                .put("indexed_s", load.secondsSinceStart())
                .print();

        run.repeat("search, first", requests.searches(), 8, 10).print();
        run.repeat("search, warm-up", requests.searches(), 8, 30).print();
        run.repeat("search, warm", requests.searches(), 8, 10).print();
        run.repeat("search, one client", requests.searches(), 1, 5).print();
        run.repeat("filtered search, warm-up", requests.filtered(), 8, 8);
        run.repeat("filtered search", requests.filtered(), 8, 8).print();
        run.repeat("search, long warm-up", requests.searches(), 8, 60);
        run.repeat("search, steady", requests.searches(), 8, 10).print();
        collection.measureRecall("recall", requests.searches(), requests.exact());

        collection.verifyCount((long) data.rows() + measureWrites(run, requests.writes()));
        if (!run.startsServers()) return;
        collection.await(info -> isIndexed(info, data.rows()));
        run.idle(30, 10).print();
    }

    /** Returns the number of new rows. Every window starts with the same id. */
    private static int measureWrites(WorkloadRun run, Requests writes)
            throws IOException, InterruptedException {
        int sent = run.repeat("write, warm-up", writes, 8, 8).outcome().requests();
        for (int clients : List.of(1, 8)) {
            WorkloadRun.Measurement window =
                    run.repeat(
                            clients == 1 ? "write, one client" : "write, eight clients",
                            writes,
                            clients,
                            6);
            window.print();
            sent = Math.max(sent, window.outcome().requests());
        }
        return Math.min(sent, writes.count());
    }

    /** Qdrant can also be green before its optimizer starts. */
    private static boolean isIndexed(CollectionInfo info, int rows) {
        return info.getStatus() == CollectionStatus.Green
                && (rows < ALWAYS_INDEXED_ROWS || info.getIndexedVectorsCount() > 0.8 * rows);
    }

    private static Prepared prepare(ScaledDataSet data, QdrantCollection collection, boolean qdrant)
            throws IOException {
        List<Map<String, Value>> payloads =
                data.fields().stream().map(VectorsBenchCommand::payload).toList();
        IntFunction<PointStruct> point =
                id -> {
                    PointStruct.Builder row =
                            PointStruct.newBuilder()
                                    .setId(PointIdFactory.id(id))
                                    .putAllPayload(payloads.get(id % payloads.size()));
                    row.getVectorsBuilder()
                            .getVectorBuilder()
                            .setDense(QdrantCollection.dense(data.row(id % data.rows())));
                    return row.build();
                };
        IntFunction<QueryPoints.Builder> search =
                query -> {
                    QueryPoints.Builder request =
                            collection.query(QdrantCollection.nearest(data.query(query)));
                    return qdrant
                            ? request.setParams(
                                    QdrantCollection.RESCORE.toBuilder().setHnswEf(QDRANT_BEAM))
                            : request;
                };
        Filter filter =
                QdrantCollection.where(ConditionFactory.matchKeyword("section", FILTERED_SECTION));
        long matching =
                payloads.stream().filter(VectorsBenchCommand::matchesFilter).count()
                        * (data.rows() / payloads.size());
        return new Prepared(
                collection.upserts(data.rows(), BATCH_ROWS, point),
                collection.prepare(
                        "Query",
                        data.queries(),
                        search::apply,
                        verifier(data.rows(), payload -> payload.keySet().containsAll(FIELDS))),
                collection.prepare(
                        "Query",
                        data.queries(),
                        query -> search.apply(query).setFilter(filter),
                        verifier(matching, VectorsBenchCommand::matchesFilter)),
                collection.upserts(
                        SINGLE_ROWS, 1, i -> point.apply(Math.max(SINGLE_ID_MIN, data.rows()) + i)),
                Arrays.stream(data.groundTruth(QdrantCollection.HITS, RECALL_QUERIES))
                        .limit(RECALL_QUERIES)
                        .map(ids ->
                                IntStream.of(ids).mapToObj(id -> PointIdFactory.id(id)).toList())
                        .toList());
    }

    private static Requests.Verifier verifier(
            long matchingRows, Predicate<Map<String, Value>> payload) {
        return (_, response) -> {
            List<ScoredPoint> hits = QdrantCollection.hits(response);
            WrongAnswerException.expect(
                    "the number of hits",
                    hits.size(),
                    Math.min(QdrantCollection.HITS, matchingRows));
            WrongAnswerException.require(
                    hits.stream().map(ScoredPoint::getPayloadMap).allMatch(payload),
                    "a hit has a wrong payload");
        };
    }

    private static boolean matchesFilter(Map<String, Value> payload) {
        return ValueFactory.value(FILTERED_SECTION).equals(payload.get("section"));
    }

    private static Map<String, Value> payload(String json) {
        JsonNode fields = JsonMapper.shared().readTree(json);
        var payload = new LinkedHashMap<String, Value>();
        for (String field : FIELDS)
            payload.put(field, ValueFactory.value(fields.path(field).asString("")));
        return payload;
    }
}
