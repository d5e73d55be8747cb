package io.lynse.qdrant.collection;

import io.lynse.backend.Backend;
import io.lynse.error.LynseException;
import io.lynse.http.route.RouteContext;
import io.lynse.model.collection.CollectionPart;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.FilterTerm;
import io.lynse.model.filter.Operand;
import io.lynse.model.filter.TypedOperator;
import io.lynse.model.request.Deadline;
import io.lynse.net.ExponentialBackoff;
import io.lynse.qdrant.filter.PayloadPath;
import io.lynse.qdrant.filter.TextIndexes;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.Completed;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.Schema;
import io.qdrant.client.grpc.Collections.IntegerIndexParams;
import io.qdrant.client.grpc.Collections.PayloadIndexParams;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;
import io.qdrant.client.grpc.Collections.PayloadSchemaType;
import io.qdrant.client.grpc.Points.CreateFieldIndexCollection;
import io.qdrant.client.grpc.Points.DeleteFieldIndexCollection;
import io.qdrant.client.grpc.Points.FieldType;
import io.qdrant.client.grpc.Points.PointsOperationResponse;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Records the payload indexes that clients declare. Each member builds them in the background; see
 * {@link QdrantIndexDecoder}.
 */
public final class PayloadIndexes {
    private static final ExponentialBackoff POLLS =
            new ExponentialBackoff(Duration.ofMillis(10), Duration.ofMillis(250));

    /** Qdrant's Python client times out after 5 seconds, and does not send that limit over REST. */
    private static final Duration DEFAULT_WAIT = Duration.ofSeconds(3);

    private final Backend backend;
    private final RouteContext context;
    private final Schemas schemas;

    public PayloadIndexes(Backend backend, RouteContext context, Schemas schemas) {
        this.backend = backend;
        this.context = context;
        this.schemas = schemas;
    }

    public PointsOperationResponse create(CreateFieldIndexCollection request, Call call) {
        Deadline wait = waitDeadline(request, call.deadline());
        Schema schema = schemas.load(request.getCollectionName(), call);
        String _ = PayloadPath.normalize("field_name", request.getFieldName());
        PayloadSchemaInfo index = definition(request);
        if (!index.equals(schema.payloadIndexes().get(request.getFieldName()))) {
            backend.catalog()
                    .updateProperties(
                            schema.name(),
                            Map.of(Settings.INDEX + request.getFieldName(), Settings.encode(index)),
                            List.of(),
                            call.deadline());
            context.audit("create_payload_index", schema.name());
            if (request.getWait()) awaitBuild(schema, wait);
        }
        return Completed.RESPONSE;
    }

    /** Returns the end of the wait, which leaves time for the response to reach the client. */
    private static Deadline waitDeadline(CreateFieldIndexCollection request, Deadline deadline) {
        Deadline wait = deadline.atMost(Duration.ofNanos(deadline.remainingNanos() / 5 * 4));
        return request.hasTimeout() ? wait : wait.atMost(DEFAULT_WAIT);
    }

    /** Waits for the field indexes. The declaration is stored, so no outcome here is an error. */
    private void awaitBuild(Schema schema, Deadline wait) {
        try {
            for (int polls = 1; !wait.passed(); polls++) {
                CollectionPart progress = backend.reads().indexProgress(schema.name(), wait);
                if (!progress.lacksFieldIndexes() || progress.indexProblem() != null) return;
                TimeUnit.NANOSECONDS.sleep(
                        wait.atMost(POLLS.afterFailures(polls)).remainingNanos());
            }
        } catch (LynseException unavailable) {
            // The collection's status reports the build once its members respond.
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    public PointsOperationResponse delete(DeleteFieldIndexCollection request, Call call) {
        Schema schema = schemas.load(request.getCollectionName(), call);
        if (schema.payloadIndexes().containsKey(request.getFieldName())) {
            backend.catalog()
                    .updateProperties(
                            schema.name(),
                            Map.of(),
                            List.of(Settings.INDEX + request.getFieldName()),
                            call.deadline());
            context.audit("delete_payload_index", schema.name());
        }
        return Completed.RESPONSE;
    }

    private static PayloadSchemaInfo definition(CreateFieldIndexCollection request) {
        PayloadIndexParams params = request.getFieldIndexParams();
        PayloadSchemaType type =
                switch (params.getIndexParamsCase()) {
                    case KEYWORD_INDEX_PARAMS -> PayloadSchemaType.Keyword;
                    case INTEGER_INDEX_PARAMS -> PayloadSchemaType.Integer;
                    case FLOAT_INDEX_PARAMS -> PayloadSchemaType.Float;
                    case GEO_INDEX_PARAMS -> PayloadSchemaType.Geo;
                    case TEXT_INDEX_PARAMS -> PayloadSchemaType.Text;
                    case BOOL_INDEX_PARAMS -> PayloadSchemaType.Bool;
                    case DATETIME_INDEX_PARAMS -> PayloadSchemaType.Datetime;
                    case UUID_INDEX_PARAMS -> PayloadSchemaType.Uuid;
                    case INDEXPARAMS_NOT_SET -> null;
                };
        if (type == null)
            return PayloadSchemaInfo.newBuilder().setDataType(declaredType(request)).build();
        TextIndexes.validate(params.getTextIndexParams());
        IntegerIndexParams integer = params.getIntegerIndexParams();
        if (integer.hasLookup()
                && integer.hasRange()
                && !integer.getLookup()
                && !integer.getRange()) {
            throw QdrantErrors.validation(
                    "field_schema",
                    "Validation error: the 'lookup' and 'range' capabilities can't be both"
                            + " disabled");
        }
        return PayloadSchemaInfo.newBuilder().setDataType(type).setParams(params).build();
    }

    private static PayloadSchemaType declaredType(CreateFieldIndexCollection request) {
        return switch (request.hasFieldType() ? request.getFieldType() : FieldType.UNRECOGNIZED) {
            case FieldTypeKeyword -> PayloadSchemaType.Keyword;
            case FieldTypeInteger -> PayloadSchemaType.Integer;
            case FieldTypeFloat -> PayloadSchemaType.Float;
            case FieldTypeGeo -> PayloadSchemaType.Geo;
            case FieldTypeText -> PayloadSchemaType.Text;
            case FieldTypeBool -> PayloadSchemaType.Bool;
            case FieldTypeDatetime -> PayloadSchemaType.Datetime;
            case FieldTypeUuid -> PayloadSchemaType.Uuid;
            case UNRECOGNIZED ->
                    throw QdrantErrors.badRequest(
                            "Can't auto-detect field type, please specify `field_schema` in the"
                                    + " request");
        };
    }

    /** Returns the condition for the points that have a value for an index. */
    static Condition hasValue(String path, PayloadSchemaType type) {
        Operand at = Operand.path(PayloadPath.parse("field_name", path).segments());
        Operand atLeast = Operand.of(">=");
        FilterTerm term =
                switch (type) {
                    case Integer, Float ->
                            FilterTerm.call(
                                    TypedOperator.ANY_RANGE,
                                    at,
                                    atLeast,
                                    Operand.of(-Double.MAX_VALUE));
                    case Bool -> FilterTerm.anyIn(at, List.of(Operand.of(true), Operand.of(false)));
                    case Datetime ->
                            FilterTerm.call(
                                    TypedOperator.ANY_DATETIME,
                                    at,
                                    atLeast,
                                    Operand.of("0000-01-01"));
                    case Geo ->
                            FilterTerm.call(
                                    TypedOperator.ANY_GEO_RADIUS,
                                    at,
                                    Operand.of(0),
                                    Operand.of(0),
                                    Operand.of(30_000_000));
                    case Keyword, Text, Uuid, UnknownType, UNRECOGNIZED ->
                            FilterTerm.call(TypedOperator.ANY_PREFIX, at, Operand.of(""));
                };
        return term.toCondition();
    }
}
