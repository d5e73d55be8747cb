package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowCursor;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Compares an engine's vector fields, attached vectors, pages and blobs with the reference model.
 */
public final class AttachmentAssertions {

    private static final int ALL = 100_000;
    private static final RequestMemory MEMORY = RequestMemory.unbounded();

    private AttachmentAssertions() {}

    public static void assertMatches(Engine engine, CollectionId id, NaiveCollection model) {
        var random = new Random(model.rowsEver + model.blobs.size());
        assertThat(engine.vectorFields(id)).containsExactlyElementsOf(model.vectorFields.values());
        for (VectorField field : model.vectorFields.values())
            assertNamedSearch(engine, id, model, field, random);
        assertSparseSearch(engine, id, model, random);
        assertBlobs(engine, id, model, random);
    }

    /** Reads all rows with their attachments in a few pages, and counts them. */
    public static void assertPagesMatch(Engine engine, CollectionId id, NaiveCollection model) {
        var ids = new ArrayList<RowId>();
        RowCursor after = null;
        do {
            var request =
                    new PageRequest(
                            RowScope.ALL, after, 1 + model.rows.size() / 2, false, false, true);
            RowPage page = engine.readPage(id, request, MEMORY, deadline());
            for (int i = 0; i < page.rows().size(); i++) {
                RowId row = page.rows().ids().get(i);
                RowAttachments expected = encoded(model, row).decode();
                RowAttachments actual = page.attachments().get(i);
                assertThat(actual.sparse()).isEqualTo(expected.sparse());
                assertThat(actual.named())
                        .hasSameSizeAs(expected.named())
                        .containsAllEntriesOf(expected.named());
                assertThat(actual.lacksMain()).isEqualTo(model.withoutMain.contains(row));
                assertThat(actual.namedSparse())
                        .isEqualTo(model.namedSparse.getOrDefault(row, Map.of()));
                ids.add(row);
            }
            after = page.next();
        } while (after != null);
        assertThat(ids).isEqualTo(model.inOrder().stream().map(NaiveCollection.Row::id).toList());
        assertThat(
                        engine.count(
                                id,
                                new RowScope(null, RowScope.Tombstones.EXCLUDE),
                                MEMORY,
                                deadline()))
                .isEqualTo(model.live().size());
    }

    /** Returns the attachments that the engine must have stored for a row. */
    static EncodedAttachments encoded(NaiveCollection model, RowId row) {
        EncodedAttachments encoded =
                EncodedAttachments.NONE.withSparse(
                        model.sparse.getOrDefault(row, SparseVector.EMPTY));
        for (VectorField field : model.vectorFields.values()) {
            float[] vector = model.named.getOrDefault(field.name(), Map.of()).get(row);
            if (vector != null)
                encoded =
                        encoded.withNamed(field.name(), Vectors.of(vector), 0, field.elementType());
        }
        for (var each : model.namedSparse.getOrDefault(row, Map.of()).entrySet()) {
            encoded = encoded.withNamedSparse(each.getKey(), each.getValue());
        }
        return encoded.withLacksMain(model.withoutMain.contains(row));
    }

    private static void assertNamedSearch(
            Engine engine,
            CollectionId id,
            NaiveCollection model,
            VectorField field,
            Random random) {
        var projected = new NaiveCollection();
        model.named
                .getOrDefault(field.name(), Map.of())
                .forEach((key, vector) -> {
                    NaiveCollection.Row row = Objects.requireNonNull(model.rows.get(key));
                    if (!row.deleted()) projected.insert(key, vector, row.fields(), row.stamp());
                });
        float[] query = AttachmentChange.exactValues(field.dimension(), random);
        var options = new Query.Options(ALL, true, 0);
        Hits hits =
                engine.searchVectorField(
                        id, field.name(), new Query(query, options), MEMORY, deadline());
        ModelAssertions.assertMatches(hits, projected, field.metric(), query, options);
    }

    private static void assertSparseSearch(
            Engine engine, CollectionId id, NaiveCollection model, Random random) {
        SparseVector query = AttachmentChange.sparseVector(random);
        var scores = new TreeMap<RowId, Float>(RowId.ORDER);
        model.sparse.forEach((key, vector) -> {
            float score = 0;
            for (int i = 0; i < vector.size(); i++) {
                for (int q = 0; q < query.size(); q++) {
                    if (vector.index(i) == query.index(q))
                        score += vector.value(i) * query.value(q);
                }
            }
            if (score != 0 && !Objects.requireNonNull(model.rows.get(key)).deleted())
                scores.put(key, score);
        });
        Hits hits =
                engine.searchSparse(
                        id, null, query, new Query.Options(ALL, false, 0), MEMORY, deadline());
        assertThat(
                        IntStream.range(0, hits.size())
                                .mapToObj(i -> Map.entry(hits.ids().get(i), hits.scores()[i]))
                                .toList())
                .isEqualTo(
                        scores.entrySet().stream()
                                .sorted(Map.Entry.<RowId, Float>comparingByValue().reversed())
                                .toList());
    }

    private static void assertBlobs(
            Engine engine, CollectionId id, NaiveCollection model, Random random) {
        var keys = new ArrayList<String>();
        List<String> page;
        do {
            page = engine.listBlobKeys(id, keys.isEmpty() ? null : keys.getLast(), 2);
            keys.addAll(page);
        } while (page.size() == 2);
        assertThat(keys).containsExactlyElementsOf(model.blobs.keySet());
        for (String key : AttachmentChange.BLOB_KEYS) {
            byte[] content = model.blobs.getOrDefault(key, new byte[0]);
            Optional<ByteBuffer> whole = engine.readBlob(id, key, BlobRange.WHOLE, MEMORY);
            if (content.length == 0) {
                assertThat(whole).isEmpty();
                continue;
            }
            assertThat(whole).contains(ByteBuffer.wrap(content));
            int offset = random.nextInt(content.length + 1);
            int length = random.nextInt(content.length + 1);
            assertThat(engine.readBlob(id, key, new BlobRange(offset, length), MEMORY))
                    .contains(
                            ByteBuffer.wrap(
                                    content, offset, Math.min(length, content.length - offset)));
        }
    }

    private static Deadline deadline() {
        return Deadline.after(Duration.ofHours(1));
    }
}
