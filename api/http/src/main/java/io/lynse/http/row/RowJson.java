package io.lynse.http.row;

import io.lynse.http.codec.JsonOut;
import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.field.Fields;
import io.lynse.model.page.RowPage;
import io.lynse.model.row.Rows;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Writes stored rows as JSON. */
final class RowJson {

    private RowJson() {}

    /**
     * Writes each row's fields, with the row id under {@code id}. The id replaces any field of that
     * name.
     */
    static void writeRecords(Rows rows, JsonOut out) {
        out.raw("[");
        for (int row = 0; row < rows.size(); row++) {
            if (row > 0) out.raw(",");
            Fields fields = rows.fields().get(row);
            Map<String, @Nullable Object> record =
                    fields == null ? new LinkedHashMap<>() : fields.toMap();
            record.put("id", rows.ids().get(row));
            out.object(record);
        }
        out.raw("]");
    }

    /**
     * Writes one object per row, with the members {@code sparse}, {@code named}, {@code
     * named_sparse} and {@code no_vector} if they apply.
     */
    static void writeAttachments(RowPage page, JsonOut out) {
        out.raw("[");
        for (int row = 0; row < page.rows().size(); row++) {
            if (row > 0) out.raw(",");
            RowAttachments attached =
                    page.attachments().isEmpty()
                            ? RowAttachments.NONE
                            : page.attachments().get(row);
            var object = new LinkedHashMap<String, Object>();
            if (attached.sparse().size() > 0) object.put("sparse", components(attached.sparse()));
            var named = new TreeMap<String, Object>(attached.named());
            named.putAll(attached.multivectors());
            if (!named.isEmpty()) object.put("named", named);
            if (!attached.namedSparse().isEmpty()) {
                var vectors = new TreeMap<String, Object>();
                attached.namedSparse()
                        .forEach((name, vector) -> vectors.put(name, components(vector)));
                object.put("named_sparse", vectors);
            }
            if (attached.lacksMain()) object.put("no_vector", true);
            out.object(object);
        }
        out.raw("]");
    }

    private static Map<String, Object> components(SparseVector vector) {
        var components = new LinkedHashMap<String, Object>();
        components.put(
                "indices", IntStream.range(0, vector.size()).mapToObj(vector::index).toList());
        components.put(
                "values", IntStream.range(0, vector.size()).mapToObj(vector::value).toList());
        return components;
    }

    /** Returns the vectors, ids and fields as three lists of equal length. */
    static List<Object> triple(Rows rows) {
        return List.of(
                rows.vectors(),
                rows.ids(),
                (JsonOut.Part) out -> out.fields(rows.fields(), rows.size()));
    }
}
