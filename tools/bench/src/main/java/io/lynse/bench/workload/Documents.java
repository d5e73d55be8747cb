package io.lynse.bench.workload;

import io.lynse.bench.cluster.ScaledDataSet;
import io.qdrant.client.PointIdFactory;
import io.qdrant.client.ValueFactory;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.JsonWithInt.Struct;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.SparseVector;
import io.qdrant.client.grpc.Points.Vector;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.IntPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Generated documents of 20 chunks each. A document has a time and one of 200 tenants, whose sizes
 * follow Zipf's law. A chunk joins the descriptions of 18 random rows of a data set. Its vector is
 * the embedding of the first row plus half that of the second, normalized and rotated. Thread-safe.
 */
final class Documents {

    static final int CHUNKS = 20;

    private static final int TENANTS = 200;
    private static final int SENTENCES = 18;
    private static final int TIME_MAX = 1_000_000;
    private static final float SECOND_WEIGHT = 0.5f;
    private static final float BM25_K1 = 1.2f;
    private static final Pattern WORD = Pattern.compile("[a-z0-9]+");
    private static final Set<String> STOP_WORDS =
            Set.of("for", "and", "the", "of", "to", "a", "in", "with");

    private final ScaledDataSet data;
    private final RandomRotation rotation;
    private final List<String> sentences;
    private final List<int[]> sentenceTerms;
    private final List<String> questions;
    private final int[] sourceRows;
    private final int[] tenants;
    private final int[] times;
    private final double[] lengths;

    Documents(ScaledDataSet data, int count, SplittableRandom random) throws IOException {
        this.data = data;
        rotation = new RandomRotation(data.dimension(), random);
        sentences = descriptions(data.fields());
        sentenceTerms = sentences.stream().map(Documents::terms).toList();
        questions = descriptions(data.queryFields());
        sourceRows = random.ints((long) count * CHUNKS * SENTENCES, 0, data.rows()).toArray();
        tenants = IntStream.generate(() -> randomTenant(random)).limit(count).toArray();
        times = random.ints(count, 0, TIME_MAX).toArray();
        lengths =
                IntStream.range(0, count * CHUNKS)
                        .parallel()
                        .mapToDouble(point -> length(mixture(point)))
                        .toArray();
    }

    int count() {
        return tenants.length;
    }

    int points() {
        return count() * CHUNKS;
    }

    int queries() {
        return questions.size();
    }

    int dimension() {
        return 2 * data.dimension();
    }

    String tenant(int document) {
        return "t" + tenants[document];
    }

    boolean sameTenant(int document, int other) {
        return tenants[document] == tenants[other];
    }

    int time(int document) {
        return times[document];
    }

    static String documentId(int document) {
        return uuid("d" + document).toString();
    }

    static PointId pointId(int point) {
        return PointIdFactory.id(uuid("p" + point));
    }

    float[] denseQuery(int query) {
        return widen(data.query(query));
    }

    SparseVector sparseQuery(int query) {
        return sparse(terms(questions.get(query)));
    }

    String longestWord(int query) {
        return words(questions.get(query))
                .max(Comparator.comparingInt(String::length))
                .orElse("none");
    }

    /** Returns true if any chunk has a term of the query. */
    boolean hasSparseMatch(int query) {
        Set<Integer> wanted = Set.copyOf(sparseQuery(query).getIndicesList());
        return IntStream.of(sourceRows)
                .anyMatch(row -> IntStream.of(sentenceTerms.get(row)).anyMatch(wanted::contains));
    }

    PointStruct point(int point) {
        int document = point / CHUNKS;
        var text = new StringJoiner(". ");
        IntStream.Builder terms = IntStream.builder();
        for (int i = 0; i < SENTENCES; i++) {
            text.add(sentences.get(sourceRow(point, i)));
            for (int term : sentenceTerms.get(sourceRow(point, i))) terms.add(term);
        }
        Struct.Builder metadata =
                Struct.newBuilder()
                        .putFields("tenant", ValueFactory.value(tenant(document)))
                        .putFields("doc_id", ValueFactory.value(documentId(document)))
                        .putFields("created", ValueFactory.value(time(document)));
        PointStruct.Builder chunk =
                PointStruct.newBuilder()
                        .setId(pointId(point))
                        .putPayload("page_content", ValueFactory.value(text.toString()))
                        .putPayload(
                                "metadata", Value.newBuilder().setStructValue(metadata).build());
        chunk.getVectorsBuilder()
                .getVectorsBuilder()
                .putVectors(
                        "dense",
                        Vector.newBuilder()
                                .setDense(QdrantCollection.dense(widen(mixture(point))))
                                .build())
                .putVectors(
                        "sparse",
                        Vector.newBuilder().setSparse(sparse(terms.build().toArray())).build());
        return chunk.build();
    }

    /**
     * Returns the exact nearest points for each filter of documents, best first. A point is a
     * linear combination of two rows, so only the rows need inner products.
     */
    List<List<PointId>> exactNeighbors(int query, float[][] rows, List<IntPredicate> filters) {
        float[] vector = data.query(query);
        double[] products = Arrays.stream(rows).mapToDouble(row -> dot(vector, row)).toArray();
        var scores = new double[points()];
        Arrays.setAll(
                scores,
                point ->
                        (products[sourceRow(point, 0)]
                                        + SECOND_WEIGHT * products[sourceRow(point, 1)])
                                / lengths[point]);
        return filters.stream().map(filter -> best(scores, filter)).toList();
    }

    /**
     * Decodes the rows for {@link #exactNeighbors}. They are too large to keep during a
     * measurement.
     */
    float[][] decodeRows() {
        return IntStream.range(0, data.rows()).mapToObj(data::row).toArray(float[][]::new);
    }

    private static List<PointId> best(double[] scores, IntPredicate documents) {
        Comparator<Integer> byScore = Comparator.comparingDouble(point -> scores[point]);
        var best = new PriorityQueue<>(byScore);
        double threshold = Double.NEGATIVE_INFINITY;
        for (int point = 0; point < scores.length; point++) {
            if (scores[point] <= threshold || !documents.test(point / CHUNKS)) continue;
            best.add(point);
            if (best.size() > QdrantCollection.HITS) threshold = scores[best.remove()];
        }
        return best.stream().sorted(byScore.reversed()).map(Documents::pointId).toList();
    }

    private int sourceRow(int point, int sentence) {
        return sourceRows[point * SENTENCES + sentence];
    }

    private float[] mixture(int point) {
        float[] sum = data.row(sourceRow(point, 0));
        float[] second = data.row(sourceRow(point, 1));
        for (int i = 0; i < sum.length; i++) sum[i] += SECOND_WEIGHT * second[i];
        return sum;
    }

    private float[] widen(float[] vector) {
        float factor = 1 / length(vector);
        for (int i = 0; i < vector.length; i++) vector[i] *= factor;
        return rotation.apply(vector);
    }

    private static float length(float[] vector) {
        return (float) Math.sqrt(dot(vector, vector));
    }

    private static float dot(float[] a, float[] b) {
        float sum = 0;
        for (int i = 0; i < a.length; i++) sum += a[i] * b[i];
        return sum;
    }

    /** Draws from Zipf's distribution by rejection. */
    private static int randomTenant(SplittableRandom random) {
        while (true) {
            int tenant = random.nextInt(TENANTS);
            if (random.nextInt(tenant + 1) == 0) return tenant;
        }
    }

    /** Weights each term by BM25's saturation of its frequency. The server applies the IDF. */
    private static SparseVector sparse(int[] terms) {
        Arrays.sort(terms);
        SparseVector.Builder vector = SparseVector.newBuilder();
        int frequency = 0;
        for (int i = 0; i < terms.length; i++) {
            frequency++;
            if (i + 1 < terms.length && terms[i + 1] == terms[i]) continue;
            vector.addIndices(terms[i])
                    .addValues(frequency * (BM25_K1 + 1) / (frequency + BM25_K1));
            frequency = 0;
        }
        return vector.build();
    }

    private static int[] terms(String text) {
        return words(text)
                .filter(word -> !STOP_WORDS.contains(word))
                .mapToInt(Documents::term)
                .toArray();
    }

    private static int term(String word) {
        var checksum = new CRC32();
        checksum.update(word.getBytes(StandardCharsets.UTF_8));
        return (int) (checksum.getValue() >> 1);
    }

    private static Stream<String> words(String text) {
        return WORD.matcher(text.toLowerCase(Locale.ROOT)).results().map(MatchResult::group);
    }

    static List<String> descriptions(List<String> objects) {
        return objects.stream()
                .map(json -> JsonMapper.shared().readTree(json).path("description").asString(""))
                .toList();
    }

    private static UUID uuid(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }
}
