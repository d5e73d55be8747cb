package io.lynse.qdrant.point;

import io.lynse.model.field.Timestamp;
import io.lynse.model.search.ValueOrder;
import io.lynse.qdrant.filter.PayloadPath;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.Schema;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;
import io.qdrant.client.grpc.Points.Direction;
import io.qdrant.client.grpc.Points.OrderBy;
import io.qdrant.client.grpc.Points.OrderValue;
import io.qdrant.client.grpc.Points.StartFrom;

import org.jspecify.annotations.Nullable;

/**
 * Translates {@code order_by}. The declared payload index tells numbers from times, as in Qdrant.
 */
public final class Orderings {
    private static final long MICROS_PER_SECOND = 1_000_000;

    private Orderings() {}

    public static ValueOrder of(OrderBy order, Schema schema) {
        String path = PayloadPath.normalize("order_by.key", order.getKey());
        PayloadSchemaInfo index =
                schema.payloadIndexes()
                        .getOrDefault(order.getKey(), PayloadSchemaInfo.getDefaultInstance());
        ValueOrder.Kind kind =
                switch (index.getDataType()) {
                    case Integer, Float -> ValueOrder.Kind.NUMBER;
                    case Datetime -> ValueOrder.Kind.TIME;
                    default ->
                            throw QdrantErrors.wrongInput(
                                    "No range index for `order_by` key: `"
                                            + order.getKey()
                                            + "`. Create an integer, float or datetime index for"
                                            + " it");
                };
        return new ValueOrder(
                path, kind, order.getDirection() == Direction.Desc, start(order.getStartFrom()));
    }

    public static OrderValue toValue(Number value) {
        OrderValue.Builder order = OrderValue.newBuilder();
        return (value instanceof Long integer
                        ? order.setInt(integer)
                        : order.setFloat(value.doubleValue()))
                .build();
    }

    private static @Nullable Number start(StartFrom from) {
        return switch (from.getValueCase()) {
            case VALUE_NOT_SET -> null;
            case INTEGER -> (Number) from.getInteger();
            case FLOAT -> (Number) from.getFloat();
            case TIMESTAMP ->
                    (Number)
                            micros(
                                    from.getTimestamp().getSeconds(),
                                    from.getTimestamp().getNanos());
            case DATETIME -> {
                Timestamp time = Timestamp.parse(from.getDatetime());
                if (time == null)
                    throw QdrantErrors.wrongInput(
                            "order_by.start_from is not a number or an RFC 3339 time");
                yield micros(time.epochSeconds(), time.nanos());
            }
        };
    }

    private static long micros(long seconds, int nanos) {
        long limit = Long.MAX_VALUE / MICROS_PER_SECOND - 10_000;
        return Math.clamp(seconds, -limit, limit) * MICROS_PER_SECOND + nanos / 1000;
    }
}
