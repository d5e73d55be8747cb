package io.lynse.bench.workload;

import com.google.protobuf.MessageLite;

import io.lynse.bench.cluster.ScaledDataSet;
import io.qdrant.client.ConditionFactory;
import io.qdrant.client.PointIdFactory;
import io.qdrant.client.ValueFactory;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.ListCollectionsRequest;
import io.qdrant.client.grpc.Collections.ListCollectionsResponse;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points.CountPoints;
import io.qdrant.client.grpc.Points.CountResponse;
import io.qdrant.client.grpc.Points.FieldType;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.ScoredPoint;
import io.qdrant.client.grpc.Points.UpsertPoints;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The requests of an application that has one collection per customer. A collection starts with 40
 * rows of the data set. Request i of an {@code order} goes to the collection {@code order[i]}.
 */
final class SmallCollections {

    private static final int POINTS = 40;
    private static final int DOCUMENT_POINTS = 10;
    private static final String GROUP = "group_id";
    private static final String DOCUMENT = "doc_id";
    private static final String TEXT = "page_content";

    /** A prime, which spreads the rows of a collection over the data set. */
    private static final long ROW_STRIDE = 1_531;

    private static final float IDENTICAL_SCORE_MIN = 0.999f;

    private final WorkloadRun run;
    private final ScaledDataSet data;
    private final List<String> texts;

    /** The size of each collection after all writes that {@link #writes} has returned. */
    private final int[] sizes;

    SmallCollections(WorkloadRun run, ScaledDataSet data, int count) throws IOException {
        this.run = run;
        this.data = data;
        texts = Documents.descriptions(data.fields());
        sizes = new int[count];
        Arrays.fill(sizes, POINTS);
    }

    /** Each request is five calls, which create a collection, its three indexes and its points. */
    Requests creations() throws IOException {
        return Requests.inSequence(
                List.of(
                        forEach("Collections/Create", this::creation, (_, _) -> {}),
                        indexes(GROUP, FieldType.FieldTypeKeyword),
                        indexes(DOCUMENT, FieldType.FieldTypeKeyword),
                        indexes(TEXT, FieldType.FieldTypeText),
                        forEach(
                                "Points/Upsert",
                                collection -> upsert(collection, 0, POINTS),
                                QdrantCollection.COMPLETED)));
    }

    /** Each search has the vector of a stored point, and a filter on the collection's group. */
    Requests searches(int[] order) throws IOException {
        return QdrantCollection.prepare(
                run,
                "Points/Query",
                order.length,
                i ->
                        collection(order[i])
                                .query(
                                        QdrantCollection.nearest(
                                                data.row(row(order[i], i % POINTS))))
                                .setFilter(
                                        QdrantCollection.where(
                                                ConditionFactory.matchKeyword(
                                                        GROUP, group(order[i])))),
                (i, response) -> verifyHits(order[i], QdrantCollection.hits(response)));
    }

    /** Each write adds a new point, so that {@link #counts} detects its loss. */
    Requests writes(int[] order) throws IOException {
        var ids = new int[order.length];
        for (int i = 0; i < order.length; i++) ids[i] = sizes[order[i]]++;
        return QdrantCollection.prepare(
                run,
                "Points/Upsert",
                order.length,
                i -> upsert(order[i], ids[i], ids[i] + 1),
                QdrantCollection.COMPLETED);
    }

    /** Counts the points of every collection. All writes must have been sent before. */
    Requests counts() throws IOException {
        return forEach(
                "Points/Count",
                collection ->
                        CountPoints.newBuilder()
                                .setCollectionName(collection(collection).name())
                                .setExact(true),
                (collection, response) ->
                        WrongAnswerException.expect(
                                "the number of points",
                                CountResponse.parseFrom(response).getResult().getCount(),
                                sizes[collection]));
    }

    Requests listing() throws IOException {
        return QdrantCollection.prepare(
                run,
                "Collections/List",
                1,
                _ -> ListCollectionsRequest.newBuilder(),
                (_, response) ->
                        WrongAnswerException.expect(
                                "the number of collections",
                                ListCollectionsResponse.parseFrom(response).getCollectionsCount(),
                                sizes.length));
    }

    private static void verifyHits(int collection, List<ScoredPoint> hits)
            throws WrongAnswerException {
        WrongAnswerException.expect("the number of hits", hits.size(), QdrantCollection.HITS);
        WrongAnswerException.require(
                hits.getFirst().getScore() > IDENTICAL_SCORE_MIN,
                "the best hit does not have the query's vector");
        Value group = ValueFactory.value(group(collection));
        WrongAnswerException.require(
                hits.stream().allMatch(hit -> group.equals(hit.getPayloadMap().get(GROUP))),
                "a hit belongs to another collection");
    }

    private Requests forEach(
            String method, IntFunction<MessageLite.Builder> request, Requests.Verifier verifier)
            throws IOException {
        return QdrantCollection.prepare(run, method, sizes.length, request, verifier);
    }

    private Requests indexes(String field, FieldType type) throws IOException {
        return forEach(
                "Points/CreateFieldIndex",
                collection -> collection(collection).indexCreation(field, type),
                (_, _) -> {});
    }

    private CreateCollection.Builder creation(int collection) {
        CreateCollection.Builder definition = CreateCollection.newBuilder();
        definition
                .getVectorsConfigBuilder()
                .getParamsBuilder()
                .setSize(data.dimension())
                .setDistance(Distance.Cosine);
        return collection(collection).creation(definition);
    }

    private UpsertPoints.Builder upsert(int collection, int firstId, int endId) {
        return UpsertPoints.newBuilder()
                .setCollectionName(collection(collection).name())
                .setWait(true)
                .addAllPoints(
                        IntStream.range(firstId, endId)
                                .mapToObj(id -> point(collection, id))
                                .toList());
    }

    private PointStruct point(int collection, int id) {
        int row = row(collection, id);
        PointStruct.Builder point =
                PointStruct.newBuilder()
                        .setId(PointIdFactory.id(id))
                        .putPayload(GROUP, ValueFactory.value(group(collection)))
                        .putPayload(DOCUMENT, ValueFactory.value("d" + id / DOCUMENT_POINTS))
                        .putPayload(TEXT, ValueFactory.value(texts.get(row)));
        point.getVectorsBuilder()
                .getVectorBuilder()
                .setDense(QdrantCollection.dense(data.row(row)));
        return point.build();
    }

    private int row(int collection, int id) {
        return (int) ((collection + id * ROW_STRIDE) % data.rows());
    }

    private QdrantCollection collection(int collection) {
        return new QdrantCollection(run, "customer_" + collection);
    }

    private static String group(int collection) {
        return "g" + collection;
    }
}
