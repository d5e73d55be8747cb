package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.row.RowHash;
import io.lynse.engine.row.RowKey;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.ViewPart;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.storage.dataset.RowChecksum;

import org.apache.lucene.util.BytesRef;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The reference model of the attachments of a {@link NaiveCollection}. */
public final class NaiveAttachments {

    private final Map<RowId, RowAttachments> byId = new HashMap<>();

    public NaiveAttachments copy() {
        var copy = new NaiveAttachments();
        copy.byId.putAll(byId);
        return copy;
    }

    public RowAttachments of(RowId id) {
        return byId.getOrDefault(id, RowAttachments.NONE);
    }

    public void setSparse(RowId id, SparseVector vector) {
        byId.put(id, new RowAttachments(vector, of(id).named()));
    }

    public void addNamed(RowId id, VectorField field, float[] vector) {
        var named = new HashMap<>(of(id).named());
        boolean rounded = field.elementType() == ElementType.FLOAT16;
        named.put(field.name(), rounded ? RandomRows.toFloat16(vector).row(0) : vector);
        byId.put(id, new RowAttachments(of(id).sparse(), named));
    }

    /** Drops the attachments of the rows that a compaction removed. */
    public void retainRowsOf(NaiveCollection collection) {
        byId.keySet().retainAll(collection.rows.keySet());
    }

    /** Returns the rows that have a vector in the field, with that vector as their main one. */
    public NaiveCollection project(NaiveCollection collection, String field) {
        var projected = new NaiveCollection();
        for (NaiveCollection.Row row : collection.live()) {
            float[] vector = of(row.id()).named().get(field);
            if (vector != null) projected.insert(row.id(), vector, row.fields(), row.stamp());
        }
        return projected;
    }

    public RowChecksum checksum(NaiveCollection collection, List<VectorField> fields) {
        long sum = 0;
        for (NaiveCollection.Row row : collection.rows.values()) {
            EncodedAttachments encoded = EncodedAttachments.NONE.withSparse(of(row.id()).sparse());
            for (VectorField field : fields) {
                float[] vector = of(row.id()).named().get(field.name());
                if (vector == null) continue;
                encoded =
                        encoded.withNamed(field.name(), Vectors.of(vector), 0, field.elementType());
            }
            long plain =
                    RowHash.of(
                            RowKey.of(row.id()),
                            row.vector(),
                            new BytesRef(row.fields().encoded()));
            sum +=
                    RowHash.ofState(
                            RowHash.withAttachments(plain, encoded),
                            row.stamp().clock(),
                            row.stamp().position(),
                            row.deleted());
        }
        return new RowChecksum(collection.rows.size(), sum);
    }

    /** Compares the attachments of every stored row of the view. */
    public void assertMatches(ReadView view) throws IOException {
        for (ViewPart part : view.parts()) {
            PartRows rows = part.rows();
            for (int row = 0; row < part.size(); row++) {
                if (!part.isStored(row)) continue;
                RowAttachments expected = of(RowKey.id(rows.key(row)));
                RowAttachments actual = rows.attachments(row).decode();
                assertThat(actual.sparse()).isEqualTo(expected.sparse());
                assertThat(actual.named().keySet()).isEqualTo(expected.named().keySet());
                actual.named()
                        .forEach((name, vector) ->
                                assertThat(vector)
                                        .isEqualTo(
                                                Objects.requireNonNull(
                                                        expected.named().get(name))));
            }
        }
    }
}
