package io.lynse.qdrant.rest;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import io.lynse.http.codec.JsonOut;
import io.lynse.qdrant.model.BatchError;
import io.lynse.qdrant.model.JsonValues;
import io.lynse.qdrant.model.PrefetchResult;
import io.lynse.qdrant.model.TenantFilterSetting;
import io.qdrant.client.grpc.Collections.BinaryQuantizationQueryEncoding;
import io.qdrant.client.grpc.Collections.CollectionConfig;
import io.qdrant.client.grpc.Collections.CollectionParams;
import io.qdrant.client.grpc.Collections.MaxOptimizationThreads;
import io.qdrant.client.grpc.Collections.OptimizerStatus;
import io.qdrant.client.grpc.Collections.PayloadIndexParams;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;
import io.qdrant.client.grpc.Collections.QuantizationConfig;
import io.qdrant.client.grpc.Collections.QuantizationType;
import io.qdrant.client.grpc.Collections.ScalarQuantization;
import io.qdrant.client.grpc.Collections.StemmingAlgorithm;
import io.qdrant.client.grpc.Collections.StrictModeConfig;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points.BatchResult;
import io.qdrant.client.grpc.Points.DenseVector;
import io.qdrant.client.grpc.Points.DiscoverBatchPoints;
import io.qdrant.client.grpc.Points.DiscoverBatchResponse;
import io.qdrant.client.grpc.Points.DiscoverResponse;
import io.qdrant.client.grpc.Points.GetResponse;
import io.qdrant.client.grpc.Points.GroupsResult;
import io.qdrant.client.grpc.Points.OrderValue;
import io.qdrant.client.grpc.Points.QueryBatchPoints;
import io.qdrant.client.grpc.Points.QueryBatchResponse;
import io.qdrant.client.grpc.Points.QueryGroupsResponse;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.QueryResponse;
import io.qdrant.client.grpc.Points.RecommendBatchPoints;
import io.qdrant.client.grpc.Points.RecommendBatchResponse;
import io.qdrant.client.grpc.Points.RecommendGroupsResponse;
import io.qdrant.client.grpc.Points.RecommendResponse;
import io.qdrant.client.grpc.Points.RetrievedPoint;
import io.qdrant.client.grpc.Points.ScoredPoint;
import io.qdrant.client.grpc.Points.ScrollResponse;
import io.qdrant.client.grpc.Points.SearchBatchPoints;
import io.qdrant.client.grpc.Points.SearchBatchResponse;
import io.qdrant.client.grpc.Points.SearchGroupsResponse;
import io.qdrant.client.grpc.Points.SearchResponse;
import io.qdrant.client.grpc.Points.VectorsOutput;
import io.qdrant.client.grpc.Points.WithPayloadSelector;
import io.qdrant.client.grpc.Points.WithVectorsSelector;

import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** Writes protobuf responses as the JSON of Qdrant's REST API. */
final class ResponseWriter {
    private final JsonOut out;

    /**
     * The parts of a point that the request selects. Protobuf does not distinguish an empty part
     * from an absent one, but JSON does.
     */
    private record Parts(boolean payload, boolean vectors) {
        static Parts of(Message request) {
            Descriptor type = request.getDescriptorForType();
            var payload =
                    (WithPayloadSelector) request.getField(type.findFieldByName("with_payload"));
            var vectors =
                    (WithVectorsSelector) request.getField(type.findFieldByName("with_vectors"));
            return new Parts(
                    payload.getEnable() || payload.hasInclude() || payload.hasExclude(),
                    vectors.getEnable() || vectors.hasInclude());
        }
    }

    ResponseWriter(JsonOut out) {
        this.out = out;
    }

    /** Writes the value of {@code result} in the envelope. */
    void result(Message request, Message response) {
        switch (response) {
            case QueryResponse query -> queryResult(query.getResultList(), request);
            case SearchResponse search -> hits(search.getResultList(), Parts.of(request));
            case RecommendResponse recommend -> hits(recommend.getResultList(), Parts.of(request));
            case QueryBatchResponse batch ->
                    batch(batch.getResultList(), ((QueryBatchPoints) request).getQueryPointsList());
            case SearchBatchResponse batch ->
                    batch(
                            batch.getResultList(),
                            ((SearchBatchPoints) request).getSearchPointsList());
            case RecommendBatchResponse batch ->
                    batch(
                            batch.getResultList(),
                            ((RecommendBatchPoints) request).getRecommendPointsList());
            case DiscoverResponse discover -> hits(discover.getResultList(), Parts.of(request));
            case DiscoverBatchResponse batch ->
                    batch(
                            batch.getResultList(),
                            ((DiscoverBatchPoints) request).getDiscoverPointsList());
            case QueryGroupsResponse groups -> groups(groups.getResult(), request);
            case SearchGroupsResponse groups -> groups(groups.getResult(), request);
            case RecommendGroupsResponse groups -> groups(groups.getResult(), request);
            case GetResponse get -> points(get.getResultList(), Parts.of(request));
            case ScrollResponse scroll -> {
                out.raw("{\"points\":");
                points(scroll.getResultList(), Parts.of(request));
                out.raw(",\"next_page_offset\":");
                id(scroll.getNextPageOffset());
                out.raw("}");
            }
            default -> {
                FieldDescriptor result = response.getDescriptorForType().findFieldByName("result");
                if (result == null) {
                    message(response);
                } else {
                    field(response, result);
                }
            }
        }
    }

    void point(RetrievedPoint point, Message request) {
        point(point, Parts.of(request));
    }

    private void queryResult(List<ScoredPoint> hits, Message request) {
        out.raw("{\"points\":");
        hits(hits, Parts.of(request));
        out.raw("}");
    }

    private void batch(List<BatchResult> results, List<? extends Message> requests) {
        Iterator<? extends Message> remaining = requests.iterator();
        list(
                results,
                result -> {
                    Message request = remaining.next();
                    BatchError error = BatchError.of(result);
                    if (error != null) {
                        failedQuery(error);
                    } else if (request instanceof QueryPoints) {
                        queryResult(result.getResultList(), request);
                    } else {
                        hits(result.getResultList(), Parts.of(request));
                    }
                });
    }

    private void failedQuery(BatchError error) {
        out.raw("{\"points\":[],\"error\":{\"code\":")
                .string(error.code().name().toLowerCase(Locale.ROOT));
        out.raw(",\"message\":").string(error.message());
        if (error.missingPoint() != null) {
            out.raw(",\"point_id\":");
            id(error.missingPoint());
        }
        out.raw("}}");
    }

    private void groups(GroupsResult result, Message request) {
        Parts hitParts = Parts.of(request);
        Parts lookupParts =
                Parts.of(
                        (Message)
                                request.getField(
                                        request.getDescriptorForType()
                                                .findFieldByName("with_lookup")));
        out.raw("{\"groups\":");
        list(
                result.getGroupsList(),
                group -> {
                    out.raw("{\"id\":");
                    message(group.getId());
                    out.raw(",\"hits\":");
                    hits(group.getHitsList(), hitParts);
                    if (group.hasLookup()) {
                        out.raw(",\"lookup\":");
                        point(group.getLookup(), lookupParts);
                    }
                    out.raw("}");
                });
        out.raw("}");
    }

    private void hits(List<ScoredPoint> hits, Parts parts) {
        list(
                hits,
                hit -> {
                    out.raw("{\"id\":");
                    id(hit.getId());
                    out.raw(",\"version\":").raw(Long.toUnsignedString(hit.getVersion()));
                    out.raw(",\"score\":").number(hit.getScore());
                    prefetchResults(PrefetchResult.of(hit));
                    endPoint(hit.getPayloadMap(), hit.getVectors(), hit.getOrderValue(), parts);
                });
    }

    private void prefetchResults(List<PrefetchResult> results) {
        if (results.isEmpty()) return;
        out.raw(",\"prefetch\":");
        list(results, this::prefetchResult);
    }

    private void prefetchResult(PrefetchResult result) {
        if (!result.isFound()) {
            out.raw("null");
            return;
        }
        out.raw("{\"score\":");
        if (result.score() == null) {
            out.raw("null");
        } else {
            out.number(result.score().floatValue());
        }
        prefetchResults(result.inner());
        out.raw("}");
    }

    private void points(List<RetrievedPoint> points, Parts parts) {
        list(points, point -> point(point, parts));
    }

    private void point(RetrievedPoint point, Parts parts) {
        out.raw("{\"id\":");
        id(point.getId());
        endPoint(point.getPayloadMap(), point.getVectors(), point.getOrderValue(), parts);
    }

    private void endPoint(
            Map<String, Value> payload, VectorsOutput vectors, OrderValue order, Parts parts) {
        if (parts.payload()) out.raw(",\"payload\":").object(JsonValues.toJava(payload));
        if (parts.vectors()) {
            out.raw(",\"vector\":");
            message(vectors);
        }
        if (order.hasInt() || order.hasFloat()) {
            out.raw(",\"order_value\":");
            message(order);
        }
        out.raw("}");
    }

    private void id(PointId id) {
        if (id.hasUuid()) {
            out.string(id.getUuid());
        } else {
            out.raw(id.hasNum() ? Long.toUnsignedString(id.getNum()) : "null");
        }
    }

    void message(Message message) {
        switch (message) {
            case PointId id -> id(id);
            case Value value -> out.value(JsonValues.toJava(value));
            case DenseVector vector -> {
                out.raw("[");
                for (int i = 0; i < vector.getDataCount(); i++) {
                    out.raw(i == 0 ? "" : ",").number(vector.getData(i));
                }
                out.raw("]");
            }
            case OptimizerStatus status ->
                    out.value(status.getOk() ? "ok" : Map.of("error", status.getError()));
            case MaxOptimizationThreads threads ->
                    out.raw(
                            threads.hasValue()
                                    ? Long.toUnsignedString(threads.getValue())
                                    : "null");
            case StemmingAlgorithm stemmer ->
                    object(
                            stemmer.hasSnowball() ? stemmer.getSnowball() : stemmer.getDisabled(),
                            stemmer.hasSnowball() ? "\"type\":\"snowball\"" : "\"type\":\"none\"");
            case PayloadIndexParams params -> indexParams(params);
            case PayloadSchemaInfo index -> object(index, index.hasPoints() ? "" : "\"points\":0");
            // Clients require the type, which a gRPC request can omit.
            case ScalarQuantization scalar ->
                    object(scalar.toBuilder().setType(QuantizationType.Int8).build(), "");
            case QuantizationConfig config when config.getAllFields().isEmpty() -> out.raw("null");
            case StrictModeConfig limits when TenantFilterSetting.isSet(limits) ->
                    object(
                            limits,
                            "\"%s\":%s"
                                    .formatted(
                                            TenantFilterSetting.KEY,
                                            TenantFilterSetting.isRequired(limits)));
            case CollectionConfig config ->
                    object(
                            config,
                            config.hasQuantizationConfig() ? "" : "\"quantization_config\":null");
            case CollectionParams params ->
                    object(params, params.hasVectorsConfig() ? "" : "\"vectors\":{}");
            default -> {
                if (JsonMapping.of(message.getDescriptorForType()).unwrapped()) {
                    unwrapped(message);
                } else {
                    object(message, "");
                }
            }
        }
    }

    private void indexParams(PayloadIndexParams params) {
        FieldDescriptor field =
                params.getOneofFieldDescriptor(
                        PayloadIndexParams.getDescriptor().getOneofs().getFirst());
        if (field == null) {
            out.raw("null");
            return;
        }
        object(
                (Message) params.getField(field),
                "\"type\":\""
                        + field.getName().replace("_index_params", "\"")
                        + (params.getKeywordIndexParams().hasPrefix() ? ",\"prefix\":true" : "")
                        + (!params.getTextIndexParams().hasScoring()
                                ? ""
                                : ",\"scoring\":{\"type\":\"bm25\"}"));
    }

    private void unwrapped(Message message) {
        Descriptor type = message.getDescriptorForType();
        FieldDescriptor field =
                type.getRealOneofs().isEmpty()
                        ? type.getFields().getFirst()
                        : message.getOneofFieldDescriptor(type.getRealOneofs().getFirst());
        if (field == null) {
            out.raw("{}");
        } else {
            field(message, field);
        }
    }

    /** Writes an object that starts with the given members, which are JSON text. */
    private void object(Message message, String firstMembers) {
        out.raw("{").raw(firstMembers);
        String separator = firstMembers.isEmpty() ? "" : ",";
        for (JsonMapping.Member member : JsonMapping.of(message.getDescriptorForType()).members()) {
            if (isOmitted(message, member)) continue;
            out.raw(separator).string(member.key()).raw(":");
            field(message, member.field());
            separator = ",";
        }
        out.raw("}");
    }

    private static boolean isOmitted(Message message, JsonMapping.Member member) {
        FieldDescriptor field = member.field();
        if (field.isRepeated()) {
            return message.getRepeatedFieldCount(field) == 0
                    && (member.key().equals("warnings") || member.key().equals("metadata"));
        }
        if (field.hasPresence() && !message.hasField(field)) return true;
        return switch (message.getField(field)) {
            case EnumValueDescriptor value -> JsonMapping.name(value).isEmpty();
            case BinaryQuantizationQueryEncoding encoding -> !encoding.hasSetting();
            default -> false;
        };
    }

    private void field(Message message, FieldDescriptor field) {
        Object value = message.getField(field);
        if (!(value instanceof List<?> elements)) {
            value(field, value);
        } else if (field.isMapField()) {
            FieldDescriptor keyField = field.getMessageType().findFieldByName("key");
            FieldDescriptor valueField = field.getMessageType().findFieldByName("value");
            String separator = "";
            out.raw("{");
            for (Object element : elements) {
                Message entry = (Message) element;
                out.raw(separator).string((String) entry.getField(keyField)).raw(":");
                field(entry, valueField);
                separator = ",";
            }
            out.raw("}");
        } else {
            list(elements, element -> value(field, element));
        }
    }

    private void value(FieldDescriptor field, Object value) {
        switch (value) {
            case Message message -> message(message);
            case EnumValueDescriptor constant -> out.string(JsonMapping.name(constant));
            case Integer number -> out.number(Integer.toUnsignedLong(number));
            case Long number when field.getType() == FieldDescriptor.Type.UINT64 ->
                    out.raw(Long.toUnsignedString(number));
            default -> out.value(value);
        }
    }

    private <T> void list(List<T> elements, Consumer<T> writer) {
        out.raw("[");
        for (int i = 0; i < elements.size(); i++) {
            if (i > 0) out.raw(",");
            writer.accept(elements.get(i));
        }
        out.raw("]");
    }
}
