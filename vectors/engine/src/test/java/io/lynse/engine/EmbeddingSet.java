package io.lynse.engine;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.Vectors;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;

/**
 * Real 384-dimensional unit embeddings, with queries that are not part of the base set.
 *
 * @param groundTruth for each query, the 100 nearest rows by inner product, best first, with ties
 *     ordered by row
 */
public record EmbeddingSet(Vectors base, Vectors queries, int[][] groundTruth) {

    public static final int DIMENSION = 384;

    private static final Path REPOSITORY = Path.of("../..");
    private static final int GROUND_TRUTH_K = 100;

    /** Returns the 5,000-row sample, which is in the repository. */
    public static EmbeddingSet sample() throws IOException {
        return read(REPOSITORY.resolve("samples/debian-packages"));
    }

    /**
     * Returns the full set of about 61,000 rows from the directory in {@code EMBEDDING_SET}. Skips
     * the test if that variable is not set. The sample's README has the recipe for the set.
     */
    public static EmbeddingSet full() throws IOException {
        String directory = System.getenv().getOrDefault("EMBEDDING_SET", "");
        assumeTrue(!directory.isEmpty(), "EMBEDDING_SET is not set");
        return read(REPOSITORY.resolve(directory));
    }

    private static EmbeddingSet read(Path directory) throws IOException {
        Vectors queries = readFloat16(directory.resolve("queries.f16"));
        ByteBuffer ids =
                ByteBuffer.wrap(Files.readAllBytes(directory.resolve("queries.gt100.i32")))
                        .order(ByteOrder.LITTLE_ENDIAN);
        var groundTruth = new int[queries.count()][GROUND_TRUTH_K];
        for (int[] nearest : groundTruth) {
            for (int i = 0; i < GROUND_TRUTH_K; i++) nearest[i] = ids.getInt();
        }
        return new EmbeddingSet(readFloat16(directory.resolve("base.f16")), queries, groundTruth);
    }

    private static Vectors readFloat16(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        ByteBuffer data = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        return new Vectors(
                bytes.length / Short.BYTES / DIMENSION, DIMENSION, ElementType.FLOAT16, data);
    }

    /** Returns the base rows from {@code from} (inclusive) to {@code to} (exclusive). */
    public Vectors rows(int from, int to) {
        return new Vectors(
                to - from,
                DIMENSION,
                ElementType.FLOAT16,
                base.data().slice(from * base.rowBytes(), (to - from) * base.rowBytes()));
    }

    /** Counts the top k found ids that are among the top k expected ids. */
    public static long overlap(Ids found, Ids expected, int k) {
        return IntStream.range(0, Math.min(k, found.size()))
                .filter(i ->
                        IntStream.range(0, k).anyMatch(j -> found.intAt(i) == expected.intAt(j)))
                .count();
    }

    public Ids nearest(int query, int k) {
        return Ids.of(IntStream.of(groundTruth[query]).limit(k).asLongStream().toArray());
    }
}
