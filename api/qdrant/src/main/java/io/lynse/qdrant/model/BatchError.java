package io.lynse.qdrant.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.error.HttpRejection;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.Points.BatchResult;
import io.qdrant.client.grpc.Points.QueryBatchPoints;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * The error of one query in a batch with {@code on_error: fail_query}. The messages of Qdrant 1.20
 * lack it, so a result has it as an unknown field.
 *
 * @param missingPoint the example that does not exist, if the code is {@code POINT_NOT_FOUND}
 */
public record BatchError(Code code, String message, @Nullable PointId missingPoint) {
    /** The value of {@link NewerField#ON_ERROR} that isolates errors. The default is 0. */
    public static final long FAIL_QUERY = 1;

    private static final int RESULT_FIELD = 2;
    private static final int CODE_FIELD = 1;
    private static final int MESSAGE_FIELD = 2;
    private static final int POINT_FIELD = 3;

    /** The category of an error. */
    public enum Code {
        POINT_NOT_FOUND(1),
        NOT_FOUND(2),
        BAD_REQUEST(3);

        private final int number;

        Code(int number) {
            this.number = number;
        }

        private static Code of(@Nullable Long number) {
            for (Code code : values()) {
                if (number != null && code.number == number) return code;
            }
            throw new IllegalStateException("unknown code of a batch error: " + number);
        }
    }

    public static boolean isRequested(QueryBatchPoints request) {
        long mode = Objects.requireNonNullElse(NewerField.ON_ERROR.varint(request), 0L);
        if (mode != 0 && mode != FAIL_QUERY)
            throw QdrantErrors.newer(
                    "value " + mode + " of the field qdrant.QueryBatchPoints.on_error");
        return mode == FAIL_QUERY;
    }

    /**
     * Returns null if the query itself did not cause the failure, which must then fail the batch.
     *
     * @param missingPoint the example that the query did not find, or null
     */
    public static @Nullable BatchError causedByQuery(
            RuntimeException failure, @Nullable PointId missingPoint) {
        Code code =
                switch (failure) {
                    case HttpRejection rejection when rejection.status() == 404 ->
                            missingPoint == null ? Code.NOT_FOUND : Code.POINT_NOT_FOUND;
                    case HttpRejection rejection
                            when rejection.status() == 400 || rejection.status() == 422 ->
                            Code.BAD_REQUEST;
                    case LynseException engine
                            when engine.error() instanceof LynseError.InvalidArgument ->
                            Code.BAD_REQUEST;
                    default -> null;
                };
        if (code == null) return null;
        return new BatchError(
                code,
                String.valueOf(failure.getMessage()),
                code == Code.POINT_NOT_FOUND ? missingPoint : null);
    }

    /** Returns a result that has this error and no points. */
    public BatchResult toResult() {
        UnknownFieldSet.Builder fields =
                UnknownFieldSet.newBuilder()
                        .addField(CODE_FIELD, WireFields.ofVarint(code.number))
                        .addField(MESSAGE_FIELD, WireFields.of(ByteString.copyFromUtf8(message)));
        if (missingPoint != null)
            fields.addField(POINT_FIELD, WireFields.of(missingPoint.toByteString()));
        return BatchResult.newBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder()
                                .addField(
                                        RESULT_FIELD, WireFields.of(fields.build().toByteString()))
                                .build())
                .build();
    }

    /** Reverses {@link #toResult}. Returns null for the result of a query that succeeded. */
    public static @Nullable BatchError of(BatchResult result) {
        ByteString error = WireFields.bytes(result.getUnknownFields(), RESULT_FIELD);
        if (error == null) return null;
        UnknownFieldSet fields = WireFields.parseOwn(error);
        ByteString point = WireFields.bytes(fields, POINT_FIELD);
        try {
            return new BatchError(
                    Code.of(WireFields.varint(fields, CODE_FIELD)),
                    Objects.requireNonNull(WireFields.bytes(fields, MESSAGE_FIELD)).toStringUtf8(),
                    point == null ? null : PointId.parseFrom(point));
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("cannot parse the id of a batch error", impossible);
        }
    }
}
