package io.lynse.qdrant.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.ScoredPoint;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The result of one point in one prefetch, which {@code with_prefetch_scores} adds to a response.
 * The messages of Qdrant 1.20 lack it, so a point has it as an unknown field.
 *
 * @param isFound whether the prefetch returned the point
 * @param score the point's score there, or null if the prefetch has no scores
 * @param inner the results in the prefetch's own prefetches
 */
public record PrefetchResult(boolean isFound, @Nullable Float score, List<PrefetchResult> inner) {
    public static final PrefetchResult NOT_FOUND = new PrefetchResult(false, null, List.of());

    private static final int ENABLE_FIELD = 1;
    private static final int POINT_FIELD = 9;
    private static final int SCORE_FIELD = 1;
    private static final int INNER_FIELD = 2;
    private static final int UNSCORED_FIELD = 3;

    public static boolean isRequested(QueryPoints request) {
        ByteString selector = NewerField.WITH_PREFETCH_SCORES.bytes(request);
        if (selector == null) return false;
        UnknownFieldSet fields =
                NewerField.WITH_PREFETCH_SCORES.fieldsOf(
                        selector, "qdrant.WithPrefetchScoresSelector", ENABLE_FIELD);
        Long enable = WireFields.varint(fields, ENABLE_FIELD);
        return enable != null && enable != 0;
    }

    public static void request(QueryPoints.Builder request) {
        NewerField.WITH_PREFETCH_SCORES.set(
                request,
                UnknownFieldSet.newBuilder()
                        .addField(ENABLE_FIELD, WireFields.ofVarint(1))
                        .build()
                        .toByteString());
    }

    /** Returns the point with one result for each prefetch of its query. */
    public static ScoredPoint attach(ScoredPoint point, List<PrefetchResult> results) {
        return point.toBuilder()
                .mergeUnknownFields(
                        UnknownFieldSet.newBuilder().addField(POINT_FIELD, encode(results)).build())
                .build();
    }

    /** Returns the results that {@link #attach} has added, or an empty list. */
    public static List<PrefetchResult> of(ScoredPoint point) {
        return decode(point.getUnknownFields().getField(POINT_FIELD));
    }

    private static UnknownFieldSet.Field encode(List<PrefetchResult> results) {
        UnknownFieldSet.Field.Builder list = UnknownFieldSet.Field.newBuilder();
        for (PrefetchResult result : results) {
            UnknownFieldSet.Builder fields =
                    UnknownFieldSet.newBuilder().addField(INNER_FIELD, encode(result.inner));
            if (result.score != null) {
                fields.addField(SCORE_FIELD, WireFields.ofFloat32(result.score));
            } else if (result.isFound) {
                fields.addField(UNSCORED_FIELD, WireFields.of(ByteString.EMPTY));
            }
            list.addLengthDelimited(fields.build().toByteString());
        }
        return list.build();
    }

    private static List<PrefetchResult> decode(UnknownFieldSet.Field list) {
        if (list.getLengthDelimitedList().isEmpty()) return List.of();
        return list.getLengthDelimitedList().stream()
                .map(WireFields::parseOwn)
                .map(fields ->
                        new PrefetchResult(
                                fields.hasField(SCORE_FIELD) || fields.hasField(UNSCORED_FIELD),
                                WireFields.float32(fields, SCORE_FIELD),
                                decode(fields.getField(INNER_FIELD))))
                .toList();
    }
}
