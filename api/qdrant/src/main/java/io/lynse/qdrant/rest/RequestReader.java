package io.lynse.qdrant.rest;

import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import io.lynse.qdrant.model.JsonValues;
import io.lynse.qdrant.model.NewerHints;
import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.Points.ClearPayloadPoints;
import io.qdrant.client.grpc.Points.DeletePoints;
import io.qdrant.client.grpc.Points.DenseVector;
import io.qdrant.client.grpc.Points.GetPoints;
import io.qdrant.client.grpc.Points.IdfParams;
import io.qdrant.client.grpc.Points.OrderBy;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.PointsSelector;
import io.qdrant.client.grpc.Points.PointsUpdateOperation;
import io.qdrant.client.grpc.Points.RecommendPointGroups;
import io.qdrant.client.grpc.Points.RecommendPoints;
import io.qdrant.client.grpc.Points.ScrollPoints;
import io.qdrant.client.grpc.Points.SearchPointGroups;
import io.qdrant.client.grpc.Points.SearchPoints;
import io.qdrant.client.grpc.Points.ShardKeySelector;
import io.qdrant.client.grpc.Points.StartFrom;
import io.qdrant.client.grpc.Points.UpsertPoints;
import io.qdrant.client.grpc.Points.VectorInput;
import io.qdrant.client.grpc.Points.WithLookup;
import io.qdrant.client.grpc.Points.WithPayloadSelector;
import io.qdrant.client.grpc.Points.WithVectorsSelector;

import java.util.List;
import java.util.Map;

/**
 * Fills protobuf messages from JSON. Messages with a regular shape follow their {@link
 * JsonMapping}. Unknown keys are ignored, as in Qdrant, except in filters, in payload selectors,
 * and in requests that delete or overwrite data.
 */
final class RequestReader {
    private static final WithPayloadSelector WHOLE_PAYLOAD =
            WithPayloadSelector.newBuilder().setEnable(true).build();

    private RequestReader() {}

    static void read(Message.Builder target, JsonNode json) {
        switch (target) {
            case PointId.Builder id -> id.mergeFrom(VectorReader.id(json));
            case DenseVector.Builder vector -> vector.mergeFrom(VectorReader.dense(json));
            case Points.Vector.Builder vector -> vector.mergeFrom(VectorReader.vector(json));
            case Points.Vectors.Builder vectors -> VectorReader.read(vectors, json);
            case VectorInput.Builder input -> VectorReader.read(input, json);
            case Points.VectorExample.Builder example ->
                    set(example, json.isArray() || json.isObject() ? "vector" : "id", json);
            case Points.Query.Builder query -> query(query, json);
            case Filter.Builder filter -> FilterReader.read(filter, json);
            case Common.Condition.Builder condition -> FilterReader.read(condition, json);
            case Common.Match.Builder match -> FilterReader.read(match, json);
            case WithPayloadSelector.Builder selector -> payloadSelector(selector, json);
            case WithVectorsSelector.Builder selector -> {
                if (json.isArray()) {
                    read(selector.getIncludeBuilder(), json);
                } else {
                    selector.setEnable(json.bool());
                }
            }
            case WithLookup.Builder lookup when json.isString() ->
                    lookup.setCollection(json.string()).setWithPayload(WHOLE_PAYLOAD);
            case WithLookup.Builder lookup -> members(lookup.setWithPayload(WHOLE_PAYLOAD), json);
            case GetPoints.Builder get -> members(get.setWithPayload(WHOLE_PAYLOAD), json);
            case ScrollPoints.Builder scroll -> members(scroll.setWithPayload(WHOLE_PAYLOAD), json);
            case OrderBy.Builder order when json.isString() -> order.setKey(json.string());
            case StartFrom.Builder start -> startFrom(start, json);
            case IdfParams.Builder _ when "global".equals(json.value()) -> {}
            case Points.Formula.Builder formula ->
                    formula.setExpression(FormulaReader.expression(json));
            case ShardKeySelector.Builder _ ->
                    throw QdrantErrors.unsupported("shard keys (`" + json.path() + "`)");
            default -> {
                if (!ConfigReader.read(target, json)) regular(target, json);
            }
        }
    }

    private static void regular(Message.Builder target, JsonNode json) {
        JsonMapping mapping = JsonMapping.of(target.getDescriptorForType());
        if (mapping.unwrapped()) {
            set(target, mapping.members().getFirst().field(), json);
            return;
        }
        members(target, json);
        switch (target) {
            case UpsertPoints.Builder upsert when !json.has("points") ->
                    upsert.addAllPoints(VectorReader.batch(json));
            case PointsUpdateOperation.PointStructList.Builder upsert when !json.has("points") ->
                    upsert.addAllPoints(VectorReader.batch(json));
            case UpsertPoints.Builder _, PointsUpdateOperation.PointStructList.Builder _ -> {
                if (json.has("batch")) throw json.invalid("expected either `points` or `batch`");
            }
            case DeletePoints.Builder delete -> delete.setPoints(selector(json));
            case ClearPayloadPoints.Builder clear -> clear.setPoints(selector(json));
            case PointsUpdateOperation.DeletePoints.Builder delete ->
                    delete.setPoints(selector(json));
            case PointsUpdateOperation.ClearPayload.Builder clear ->
                    clear.setPoints(selector(json));
            case Points.QueryPoints.Builder query -> NewerQueryReader.readOptions(query, json);
            case Points.QueryBatchPoints.Builder batch -> NewerQueryReader.readOptions(batch, json);
            case SearchPoints.Builder _, SearchPointGroups.Builder _ ->
                    searchVector(target, json.require("vector"));
            case RecommendPoints.Builder _, RecommendPointGroups.Builder _ -> {
                examples(target, "positive", json);
                examples(target, "negative", json);
            }
            default -> {
                FieldDescriptor field =
                        target.getDescriptorForType().findFieldByName("points_selector");
                if (field != null) target.setField(field, selector(json));
            }
        }
    }

    /** Reads the keys of an object into the fields that its {@link JsonMapping} lists. */
    static void members(Message.Builder target, JsonNode json) {
        JsonMapping mapping = JsonMapping.of(target.getDescriptorForType());
        json.allowOnlyIfStrict(mapping.knownKeys());
        Map<?, ?> object = json.object();
        int chosen = 0;
        for (JsonMapping.Member member : mapping.members()) {
            String key = member.key();
            String alias = member.alias();
            if (alias != null && object.get(alias) != null) {
                if (object.get(key) != null) throw json.invalid("duplicate field `" + key + "`");
                key = alias;
            }
            if (member.required()) {
                set(target, member.field(), json.require(key));
            } else if (object.get(key) != null) {
                set(target, member.field(), json.get(key));
                if (member.field().getRealContainingOneof() != null) chosen++;
            }
        }
        if (chosen != 1 && !mapping.alternatives().isEmpty()) {
            throw json.invalid("expected exactly " + JsonNode.oneOf(mapping.alternatives()));
        }
    }

    static void set(Message.Builder target, String field, JsonNode json) {
        set(target, target.getDescriptorForType().findFieldByName(field), json);
    }

    private static void set(Message.Builder target, FieldDescriptor field, JsonNode json) {
        if (target instanceof PointStruct.Builder point && field.isMapField()) {
            point.putAllPayload(JsonValues.toValues(json.object())); // faster than reflection
        } else if (field.isMapField()) {
            for (String key : json.keys()) {
                Message.Builder entry = target.newBuilderForField(field);
                entry.setField(field.getMessageType().findFieldByName("key"), key);
                set(entry, "value", json.get(key));
                target.addRepeatedField(field, entry.build());
            }
        } else if (!field.isRepeated()) {
            if (field.getType() == FieldDescriptor.Type.ENUM
                    && NewerHints.isEnumValue(field.getEnumType(), json.string())) return;
            target.setField(field, value(target, field, json));
        } else if (json.isObject() && acceptsSingleElement(field)) {
            target.addRepeatedField(field, value(target, field, json));
        } else if (field.getType() == FieldDescriptor.Type.FLOAT) {
            for (float number : json.floats()) target.addRepeatedField(field, number);
        } else {
            for (JsonNode element : json.elements()) {
                target.addRepeatedField(field, value(target, field, element));
            }
        }
    }

    private static boolean acceptsSingleElement(FieldDescriptor field) {
        return switch (field.getName()) {
            case "must", "should", "must_not", "prefetch", "pairs" -> true;
            default -> false;
        };
    }

    private static Object value(Message.Builder parent, FieldDescriptor field, JsonNode json) {
        return switch (field.getType()) {
            case BOOL -> json.bool();
            case STRING -> json.string();
            case FLOAT -> json.float32();
            case DOUBLE -> json.float64();
            case INT64 -> json.int64();
            case UINT64 -> json.uint64();
            case UINT32 -> uint32(field, json);
            case ENUM -> enumValue(field.getEnumType(), json);
            case MESSAGE -> {
                if (field.getMessageType().equals(Value.getDescriptor())) {
                    yield JsonValues.toValue(json.value());
                }
                Message.Builder child = parent.newBuilderForField(field);
                read(child, json);
                yield child.build();
            }
            default ->
                    throw new IllegalStateException("no JSON mapping for " + field.getFullName());
        };
    }

    /** A limit has 64 bits in REST. No response is large enough to show the difference. */
    private static int uint32(FieldDescriptor field, JsonNode json) {
        return field.getName().equals("limit") && json.uint64() >>> Integer.SIZE != 0
                ? -1
                : json.uint32();
    }

    static EnumValueDescriptor enumValue(EnumDescriptor type, JsonNode json) {
        EnumValueDescriptor value = JsonMapping.find(type, json.string());
        if (value == null) throw json.invalid(JsonMapping.unknownVariant(type, json.string()));
        return value;
    }

    private static void query(Points.Query.Builder query, JsonNode json) {
        if (!json.isObject() || json.has("indices") || json.has("values") || json.has("model")) {
            VectorReader.read(query.getNearestBuilder(), json);
            return;
        }
        if (NewerQueryReader.read(query, json)) return;
        members(query, json);
        if (query.hasFormula()) FormulaReader.readDefaults(query.getFormulaBuilder(), json);
        if (json.has("mmr") && query.hasNearest()) {
            VectorInput nearest = query.getNearest();
            read(
                    query.getNearestWithMmrBuilder().setNearest(nearest).getMmrBuilder(),
                    json.get("mmr"));
        }
    }

    private static void payloadSelector(WithPayloadSelector.Builder selector, JsonNode json) {
        if (json.isArray()) {
            read(selector.getIncludeBuilder(), json);
        } else if (json.isObject()) {
            json.allowOnly(List.of("include", "exclude"));
            if (json.has("include") == json.has("exclude")) {
                throw json.invalid("expected either `include` or `exclude`");
            }
            members(selector, json);
        } else {
            selector.setEnable(json.bool());
        }
    }

    private static void startFrom(StartFrom.Builder start, JsonNode json) {
        switch (json.value()) {
            case Long number -> start.setInteger(number);
            case String _ -> start.setTimestamp(FilterReader.timestamp(json));
            case null, default -> start.setFloat(json.float64());
        }
    }

    private static PointsSelector selector(JsonNode json) {
        if (json.has("points") && json.has("filter")) {
            throw QdrantErrors.unsupported("both `points` and `filter` in one operation");
        }
        if (!json.has("points") && !json.has("filter")) {
            throw json.invalid("Either list of point ids (`points`) or `filter` must be provided");
        }
        JsonNode filter = json.get("filter");
        PointsSelector.Builder selector = PointsSelector.newBuilder();
        String key = filter.isPresent() ? "filter" : "points";
        set(selector, key, json.get(key));
        return selector.build();
    }

    /** Reads the vector of a search: an array, or a name with a dense or a sparse vector. */
    private static void searchVector(Message.Builder search, JsonNode json) {
        JsonNode vector = json;
        if (json.isObject()) {
            set(search, "vector_name", json.require("name"));
            vector = json.require("vector");
        }
        if (vector.isObject()) {
            set(search, "sparse_indices", vector.require("indices"));
            vector = vector.require("values");
        }
        if (search instanceof SearchPoints.Builder points) {
            for (float component : vector.floats()) points.addVector(component); // avoids boxing
        } else {
            set(search, "vector", vector);
        }
    }

    /** Splits a list of examples into the ids and the vectors, which protobuf keeps apart. */
    private static void examples(Message.Builder recommend, String key, JsonNode json) {
        if (!json.has(key)) return;
        for (JsonNode example : json.get(key).elements()) {
            String name = example.isArray() || example.isObject() ? key + "_vectors" : key;
            FieldDescriptor field = recommend.getDescriptorForType().findFieldByName(name);
            recommend.addRepeatedField(field, value(recommend, field, example));
        }
    }
}
