package io.lynse.http.codec;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.row.Ids;
import io.lynse.model.row.Rows;
import io.lynse.model.search.Hits;

import java.util.List;

/** Encodes the binary responses of docs/reference/http-api.md. All numbers are little-endian. */
public final class BinaryResponse {

    /**
     * The memory factor for fields, which are converted to JSON, trimmed to length, and copied into
     * the response.
     */
    public static final long FIELD_COPIES = 4;

    private static final byte[] NO_JSON = new byte[0];

    private BinaryResponse() {}

    /**
     * Writes search hits: u32 n, n u64 ids, n f32 scores, u32 L, and L bytes of a JSON list of n
     * objects. L is 0 if fields were not requested.
     */
    public static BinaryOut hits(Hits hits, boolean withFields, BinaryOut out) {
        rejectStringIds(hits.ids());
        return put(hits, withFields, out);
    }

    /**
     * Writes batch results: the number of queries as u32, then one {@link #hits} block per query.
     */
    public static BinaryOut batch(List<Hits> results, boolean withFields, BinaryOut out) {
        for (Hits hits : results) rejectStringIds(hits.ids()); // before anything is sent
        out.u32(results.size());
        for (Hits hits : results) put(hits, withFields, out);
        return out;
    }

    /**
     * Writes rows: u32 n, u32 dimension, n * dimension f32, n u64 ids, u32 L, and L bytes of a JSON
     * list of n objects.
     */
    public static BinaryOut rows(Rows rows, BinaryOut out) {
        rejectStringIds(rows.ids());
        int dimension = rows.vectors().dimension();
        out.u32(rows.size()).u32(dimension);
        float[] row = new float[dimension];
        for (int i = 0; i < rows.size(); i++) {
            rows.vectors().copyRow(i, row);
            out.floats(row);
        }
        for (int i = 0; i < rows.size(); i++) out.u64(rows.ids().intAt(i));
        return out.block(rows.size() == 0 ? NO_JSON : fields(rows.fields(), rows.size()));
    }

    private static BinaryOut put(Hits hits, boolean withFields, BinaryOut out) {
        out.u32(hits.size());
        for (int i = 0; i < hits.size(); i++) out.u64(hits.ids().intAt(i));
        return out.floats(hits.scores())
                .block(
                        withFields && hits.size() > 0
                                ? fields(hits.fields(), hits.size())
                                : NO_JSON);
    }

    private static byte[] fields(FieldBlock fields, int rows) {
        return new JsonOut(64 * rows).fields(fields, rows).toBytes();
    }

    /**
     * Rejects string ids. A u64 cannot represent them, and a substitute number would identify
     * another row.
     */
    private static void rejectStringIds(Ids ids) {
        if (!ids.allInts()) rejectStringIds();
    }

    public static void rejectStringIds() {
        throw new LynseException(
                new LynseError.Conflict(
                        "the collection contains string ids, which a binary response cannot"
                                + " represent: use the JSON endpoint"));
    }
}
