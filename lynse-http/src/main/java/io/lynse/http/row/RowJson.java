package io.lynse.http.row;

import io.lynse.http.codec.JsonOut;
import io.lynse.model.Rows;
import io.lynse.model.field.Fields;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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

    /** Returns the vectors, ids and fields as three lists of equal length. */
    static List<Object> triple(Rows rows) {
        return List.of(
                rows.vectors(),
                rows.ids(),
                (JsonOut.Part) out -> out.fields(rows.fields(), rows.size()));
    }
}
