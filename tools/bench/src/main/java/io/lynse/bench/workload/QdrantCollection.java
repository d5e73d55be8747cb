package io.lynse.bench.workload;

import com.google.protobuf.MessageLite;

import io.lynse.bench.cluster.LoadTarget;
import io.qdrant.client.grpc.Collections.CollectionInfo;
import io.qdrant.client.grpc.Collections.CollectionStatus;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.DeleteCollection;
import io.qdrant.client.grpc.Collections.GetCollectionInfoRequest;
import io.qdrant.client.grpc.Collections.GetCollectionInfoResponse;
import io.qdrant.client.grpc.Collections.PayloadIndexParams;
import io.qdrant.client.grpc.Collections.QuantizationConfig;
import io.qdrant.client.grpc.Collections.QuantizationType;
import io.qdrant.client.grpc.Collections.ScalarQuantization;
import io.qdrant.client.grpc.Common.Condition;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.Points.CountPoints;
import io.qdrant.client.grpc.Points.CountResponse;
import io.qdrant.client.grpc.Points.CreateFieldIndexCollection;
import io.qdrant.client.grpc.Points.DenseVector;
import io.qdrant.client.grpc.Points.FieldType;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.PointsOperationResponse;
import io.qdrant.client.grpc.Points.QuantizationSearchParams;
import io.qdrant.client.grpc.Points.Query;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.QueryResponse;
import io.qdrant.client.grpc.Points.ScoredPoint;
import io.qdrant.client.grpc.Points.SearchParams;
import io.qdrant.client.grpc.Points.UpdateResult;
import io.qdrant.client.grpc.Points.UpdateStatus;
import io.qdrant.client.grpc.Points.UpsertPoints;
import io.qdrant.client.grpc.Points.VectorInput;
import io.qdrant.client.grpc.Points.WithPayloadSelector;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/** A collection of a run, behind Qdrant's gRPC API. */
final class QdrantCollection {

    static final int HITS = 10;
    static final WithPayloadSelector WITH_PAYLOAD =
            WithPayloadSelector.newBuilder().setEnable(true).build();
    static final QuantizationConfig INT8 =
            QuantizationConfig.newBuilder()
                    .setScalar(ScalarQuantization.newBuilder().setType(QuantizationType.Int8))
                    .build();
    static final SearchParams RESCORE =
            SearchParams.newBuilder()
                    .setQuantization(
                            QuantizationSearchParams.newBuilder()
                                    .setRescore(true)
                                    .setOversampling(2))
                    .build();
    static final Requests.Verifier COMPLETED =
            (_, response) ->
                    requireCompleted(PointsOperationResponse.parseFrom(response).getResult());

    private static final double RECALL_MIN = 0.8;
    private static final int ENCODING_BATCH = 32;
    private static final Duration INDEX_TIMEOUT = Duration.ofHours(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final WorkloadRun run;
    private final String name;

    QdrantCollection(WorkloadRun run) {
        this(run, run.dataName());
    }

    QdrantCollection(WorkloadRun run, String name) {
        this.run = run;
        this.name = name;
    }

    String name() {
        return name;
    }

    static DenseVector dense(float[] vector) {
        DenseVector.Builder dense = DenseVector.newBuilder();
        for (float component : vector) dense.addData(component);
        return dense.build();
    }

    static Query nearest(float[] vector) {
        return Query.newBuilder()
                .setNearest(VectorInput.newBuilder().setDense(dense(vector)))
                .build();
    }

    static Filter where(Condition condition) {
        return Filter.newBuilder().addMust(condition).build();
    }

    static List<ScoredPoint> hits(byte[] response) throws IOException {
        return QueryResponse.parseFrom(response).getResultList();
    }

    static void requireCompleted(UpdateResult result) throws WrongAnswerException {
        WrongAnswerException.require(
                result.getStatus() == UpdateStatus.Completed,
                "the status of the write is " + result.getStatus());
    }

    QueryPoints.Builder query(Query query) {
        return QueryPoints.newBuilder()
                .setCollectionName(name())
                .setQuery(query)
                .setLimit(HITS)
                .setWithPayload(WITH_PAYLOAD);
    }

    /** Encodes the requests for a method of the service {@code Points}, on all cores. */
    Requests prepare(
            String method,
            int count,
            IntFunction<MessageLite.Builder> request,
            Requests.Verifier verifier)
            throws IOException {
        return prepare(run, "Points/" + method, count, request, verifier);
    }

    /** Encodes the requests for a method such as {@code Collections/Create}, on all cores. */
    static Requests prepare(
            WorkloadRun run,
            String method,
            int count,
            IntFunction<MessageLite.Builder> request,
            Requests.Verifier verifier)
            throws IOException {
        List<ByteBuffer> messages =
                run.store(
                        IntStream.range(0, count)
                                .boxed()
                                .gather(Gatherers.windowFixed(ENCODING_BATCH))
                                .flatMap(batch -> encode(batch, request).stream()));
        return new Requests(
                count,
                target -> new GrpcConnection(target, "qdrant." + method, messages),
                verifier);
    }

    private static List<byte[]> encode(
            List<Integer> batch, IntFunction<MessageLite.Builder> request) {
        return batch.parallelStream()
                .map(i -> GrpcConnection.encode(request.apply(i).build()))
                .toList();
    }

    Requests upserts(int points, int batchSize, IntFunction<PointStruct> point) throws IOException {
        return prepare(
                "Upsert",
                Math.ceilDiv(points, batchSize),
                batch -> {
                    UpsertPoints.Builder upsert =
                            UpsertPoints.newBuilder().setCollectionName(name()).setWait(true);
                    for (int i = batch * batchSize;
                            i < Math.min(points, (batch + 1) * batchSize);
                            i++) upsert.addPoints(point.apply(i));
                    return upsert;
                },
                COMPLETED);
    }

    void create(CreateCollection.Builder definition) throws IOException {
        call("Collections/Create", creation(definition));
        run.deleteAtEnd(
                single(
                        "Collections/Delete",
                        DeleteCollection.newBuilder().setCollectionName(name())));
    }

    /**
     * Completes the request that creates the collection. Qdrant gets a replica on every node, and
     * acknowledges after all of them.
     */
    CreateCollection.Builder creation(CreateCollection.Builder definition) {
        if (run.settings().product() == Product.QDRANT) {
            int nodes = run.settings().nodes();
            definition
                    .setShardNumber(1)
                    .setReplicationFactor(nodes)
                    .setWriteConsistencyFactor(nodes);
        }
        return definition.setCollectionName(name());
    }

    void createIndex(String field, FieldType type, PayloadIndexParams.@Nullable Builder parameters)
            throws IOException {
        CreateFieldIndexCollection.Builder request = indexCreation(field, type);
        if (parameters != null) request.setFieldIndexParams(parameters);
        call("Points/CreateFieldIndex", request);
    }

    CreateFieldIndexCollection.Builder indexCreation(String field, FieldType type) {
        return CreateFieldIndexCollection.newBuilder()
                .setCollectionName(name())
                .setWait(true)
                .setFieldName(field)
                .setFieldType(type);
    }

    /** Waits until every server's description of the collection meets the condition. */
    void await(Predicate<CollectionInfo> condition) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + INDEX_TIMEOUT.toNanos();
        while (!holdsEverywhere(condition)) {
            if (System.nanoTime() > deadline)
                throw new IOException(
                        "the indexes were not built within "
                                + INDEX_TIMEOUT.toMinutes()
                                + " minutes");
            Thread.sleep(POLL_INTERVAL);
        }
    }

    boolean holdsEverywhere(Predicate<CollectionInfo> condition) throws IOException {
        Requests get =
                single(
                        "Collections/Get",
                        GetCollectionInfoRequest.newBuilder().setCollectionName(name()));
        for (LoadTarget target : run.settings().targets()) {
            CollectionInfo info =
                    GetCollectionInfoResponse.parseFrom(get.sendFirst(target)).getResult();
            if (info.getStatus() == CollectionStatus.Red)
                throw new IOException(
                        "the collection is red: " + info.getOptimizerStatus().getError());
            if (!condition.test(info)) return false;
        }
        return true;
    }

    void verifyCount(long expected) throws IOException {
        Requests count =
                single(
                        "Points/Count",
                        CountPoints.newBuilder().setCollectionName(name()).setExact(true));
        for (LoadTarget target : run.settings().targets()) {
            long actual = CountResponse.parseFrom(count.sendFirst(target)).getResult().getCount();
            if (actual != expected)
                run.fail(target.url() + " counts " + actual + " points, expected " + expected);
        }
    }

    /** Sends one search for each list of exact neighbors, and prints the recall. */
    void measureRecall(String name, Requests searches, List<List<PointId>> exact)
            throws IOException, InterruptedException {
        List<byte[]> responses =
                run.measure(name, searches, ClosedLoop.Plan.once(1, exact.size()))
                        .outcome()
                        .responses();
        double sum = 0;
        for (int query = 0; query < exact.size(); query++) {
            List<PointId> found =
                    hits(responses.get(query)).stream().map(ScoredPoint::getId).toList();
            sum +=
                    (double) exact.get(query).stream().filter(found::contains).count()
                            / exact.get(query).size();
        }
        double recall = sum / exact.size();
        run.report().row(name).put("recall", recall).print();
        if (recall < RECALL_MIN) run.fail(name + " is below " + RECALL_MIN);
    }

    private void call(String method, MessageLite.Builder request) throws IOException {
        single(method, request).sendFirst(run.settings().targets().getFirst());
    }

    private static Requests single(String method, MessageLite.Builder request) {
        List<ByteBuffer> message = List.of(ByteBuffer.wrap(GrpcConnection.encode(request.build())));
        return new Requests(
                1, target -> new GrpcConnection(target, "qdrant." + method, message), (_, _) -> {});
    }
}
