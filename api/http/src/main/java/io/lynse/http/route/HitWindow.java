package io.lynse.http.route;

import io.lynse.http.codec.JsonObject;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.limit.Limits;
import io.lynse.memory.RequestMemory;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.search.Hits;

import java.util.Arrays;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The part of a ranking that a search returns. The backend finds the best {@link #end} hits, and
 * the first {@code offset} of them are dropped here, after the hits of all groups have been merged.
 */
public record HitWindow(int k, int offset) {

    public static final int K_DEFAULT = 10;

    /**
     * Validates a window against the server's limit.
     *
     * @param field the name of {@code k} in the request
     */
    public static HitWindow of(Limits limits, String field, int k, int offset) {
        limits.topK(field, k);
        if (offset > 0) limits.topK(field + " + offset", saturatedSum(k, offset));
        return new HitWindow(k, offset);
    }

    public static HitWindow of(Limits limits, JsonObject body) {
        return of(
                limits, "k", body.nonNegativeInt("k", K_DEFAULT), body.nonNegativeInt("offset", 0));
    }

    static HitWindow of(Limits limits, QueryParameters parameters) {
        return of(
                limits,
                "k",
                parameters.nonNegativeInt("k", K_DEFAULT),
                parameters.nonNegativeInt("offset", 0));
    }

    private static int saturatedSum(int k, int offset) {
        return (int) Math.min((long) k + offset, Integer.MAX_VALUE);
    }

    /** Returns the number of hits to request from the backend. */
    public int end() {
        return saturatedSum(k, offset);
    }

    /**
     * Drops the hits before the window. The fields of the others are copied into {@code memory}.
     */
    public Hits apply(Hits hits, RequestMemory memory) {
        if (offset == 0) return hits;
        if (offset >= hits.size()) return Hits.NONE;
        int[] kept = IntStream.range(offset, hits.size()).toArray();
        return new Hits(
                hits.ids().pick(kept),
                Arrays.copyOfRange(hits.scores(), offset, hits.size()),
                ResponseLimit.check(() -> pick(hits.fields(), kept, memory)));
    }

    private static FieldBlock pick(FieldBlock fields, int[] rows, RequestMemory memory) {
        if (fields.isNone()) return fields;
        var picked = new FieldBlock.Builder(rows.length, memory);
        for (int row : rows) picked.add(Objects.requireNonNullElse(fields.get(row), Fields.EMPTY));
        return picked.build();
    }
}
