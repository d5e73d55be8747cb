package io.lynse.wire;

import io.lynse.model.collection.CollectionId;
import io.lynse.model.filter.Condition;
import io.lynse.model.search.OrderedId;
import io.lynse.model.search.ValueCount;
import io.lynse.model.search.ValueOrder;
import io.lynse.wire.v1.ElementValue;
import io.lynse.wire.v1.ReadFacetReply;
import io.lynse.wire.v1.ReadFacetRequest;
import io.lynse.wire.v1.ReadOrderedReply;
import io.lynse.wire.v1.ReadOrderedRequest;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Converts facets and ordered rows to and from protobuf messages. Decoding throws
 * IllegalArgumentException for an invalid message.
 */
public final class ValueWire {
    private ValueWire() {}

    /** Returns a request without a fence. */
    public static ReadFacetRequest.Builder facetRequest(
            CollectionId collection, String path, @Nullable Condition where, int limit) {
        var out =
                ReadFacetRequest.newBuilder()
                        .setCollectionId(collection.value())
                        .setPath(path)
                        .setLimit(limit);
        return where == null ? out : out.setWhere(where.text());
    }

    /** Returns a request without a fence. */
    public static ReadOrderedRequest.Builder orderRequest(
            CollectionId collection, ValueOrder order, @Nullable Condition where, int limit) {
        var out =
                ReadOrderedRequest.newBuilder()
                        .setCollectionId(collection.value())
                        .setPath(order.path())
                        .setLimit(limit)
                        .setDescending(order.descending())
                        .setKind(
                                switch (order.kind()) {
                                    case NUMBER -> ReadOrderedRequest.Kind.NUMBER;
                                    case TIME -> ReadOrderedRequest.Kind.TIME;
                                });
        if (order.from() != null) out.setFrom(element(order.from()));
        return where == null ? out : out.setWhere(where.text());
    }

    public static ValueOrder order(ReadOrderedRequest request) {
        return new ValueOrder(
                request.getPath(),
                switch (request.getKind()) {
                    case NUMBER -> ValueOrder.Kind.NUMBER;
                    case TIME -> ValueOrder.Kind.TIME;
                    case UNRECOGNIZED ->
                            throw new IllegalArgumentException(
                                    "unknown kind of order " + request.getKindValue());
                },
                request.getDescending(),
                request.hasFrom() ? number(request.getFrom()) : null);
    }

    public static ReadFacetReply facetReply(List<ValueCount> counts) {
        var out = ReadFacetReply.newBuilder();
        for (ValueCount count : counts)
            out.addCounts(
                    ReadFacetReply.Count.newBuilder()
                            .setValue(element(count.value()))
                            .setRows(count.rows()));
        return out.build();
    }

    public static List<ValueCount> counts(ReadFacetReply reply) {
        return reply.getCountsList().stream()
                .map(count -> new ValueCount(value(count.getValue()), count.getRows()))
                .toList();
    }

    public static ReadOrderedReply orderReply(List<OrderedId> rows) {
        var out = ReadOrderedReply.newBuilder();
        for (OrderedId row : rows)
            out.addRows(
                    ReadOrderedReply.Row.newBuilder()
                            .setId(Wire.id(row.id()))
                            .setValue(element(row.value())));
        return out.build();
    }

    public static List<OrderedId> rows(ReadOrderedReply reply) {
        return reply.getRowsList().stream()
                .map(row -> new OrderedId(Wire.id(row.getId()), number(row.getValue())))
                .toList();
    }

    private static ElementValue.Builder element(Object value) {
        var out = ElementValue.newBuilder();
        return switch (value) {
            case String text -> out.setText(text);
            case Long integer -> out.setInteger(integer);
            case Boolean flag -> out.setFlag(flag);
            default -> out.setReal((Double) value);
        };
    }

    private static Object value(ElementValue element) {
        return switch (element.getValueCase()) {
            case TEXT -> element.getText();
            case INTEGER -> element.getInteger();
            case FLAG -> element.getFlag();
            case REAL -> element.getReal();
            case VALUE_NOT_SET -> throw new IllegalArgumentException("an element has no value");
        };
    }

    private static Number number(ElementValue element) {
        if (value(element) instanceof Number number) return number;
        throw new IllegalArgumentException("an element is not a number");
    }
}
