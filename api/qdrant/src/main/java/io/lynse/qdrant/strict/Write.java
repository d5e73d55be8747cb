package io.lynse.qdrant.strict;

import com.google.protobuf.Message;

import io.qdrant.client.grpc.Points.ClearPayloadPoints;
import io.qdrant.client.grpc.Points.DeletePayloadPoints;
import io.qdrant.client.grpc.Points.DeletePointVectors;
import io.qdrant.client.grpc.Points.DeletePoints;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.PointVectors;
import io.qdrant.client.grpc.Points.PointsSelector;
import io.qdrant.client.grpc.Points.PointsUpdateOperation;
import io.qdrant.client.grpc.Points.SetPayloadPoints;
import io.qdrant.client.grpc.Points.UpdateBatchPoints;
import io.qdrant.client.grpc.Points.UpdatePointVectors;
import io.qdrant.client.grpc.Points.UpsertPoints;
import io.qdrant.client.grpc.Points.Vectors;

import java.util.List;

/**
 * The parts of one write operation that strict mode limits. An {@code update_filter} is not among
 * them, because it only tests the points that the operation names.
 *
 * @param vectors the vectors of each point of an upsert or of an update of vectors
 * @param selector the points of any other operation
 */
record Write(Kind kind, List<Vectors> vectors, PointsSelector selector) {
    enum Kind {
        UPSERT,
        UPDATE_VECTORS,
        SET_PAYLOAD,
        /** Removes points, vectors or payload, so the size of the collection never prevents it. */
        DELETE
    }

    /** Returns the operations of a request. A read has none. */
    static List<Write> of(Message request) {
        return switch (request) {
            case UpsertPoints upsert -> List.of(upsert(upsert.getPointsList()));
            case UpdatePointVectors update -> List.of(updateVectors(update.getPointsList()));
            case SetPayloadPoints set -> List.of(setPayload(set.getPointsSelector()));
            case DeletePoints delete -> List.of(delete(delete.getPoints()));
            case DeletePointVectors delete -> List.of(delete(delete.getPointsSelector()));
            case DeletePayloadPoints delete -> List.of(delete(delete.getPointsSelector()));
            case ClearPayloadPoints clear -> List.of(delete(clear.getPoints()));
            case UpdateBatchPoints batch ->
                    batch.getOperationsList().stream().map(Write::step).toList();
            default -> List.of();
        };
    }

    @SuppressWarnings("deprecation") // older clients send the deprecated operations
    private static Write step(PointsUpdateOperation step) {
        return switch (step.getOperationCase()) {
            case UPSERT -> upsert(step.getUpsert().getPointsList());
            case UPDATE_VECTORS -> updateVectors(step.getUpdateVectors().getPointsList());
            case SET_PAYLOAD -> setPayload(step.getSetPayload().getPointsSelector());
            case OVERWRITE_PAYLOAD -> setPayload(step.getOverwritePayload().getPointsSelector());
            case DELETE_POINTS -> delete(step.getDeletePoints().getPoints());
            case DELETE_DEPRECATED -> delete(step.getDeleteDeprecated());
            case DELETE_VECTORS -> delete(step.getDeleteVectors().getPointsSelector());
            case DELETE_PAYLOAD -> delete(step.getDeletePayload().getPointsSelector());
            case CLEAR_PAYLOAD -> delete(step.getClearPayload().getPoints());
            case CLEAR_PAYLOAD_DEPRECATED -> delete(step.getClearPayloadDeprecated());
            // The handler refuses an empty operation.
            case OPERATION_NOT_SET -> delete(PointsSelector.getDefaultInstance());
        };
    }

    private static Write upsert(List<PointStruct> points) {
        return new Write(
                Kind.UPSERT,
                points.stream().map(PointStruct::getVectors).toList(),
                PointsSelector.getDefaultInstance());
    }

    private static Write updateVectors(List<PointVectors> points) {
        return new Write(
                Kind.UPDATE_VECTORS,
                points.stream().map(PointVectors::getVectors).toList(),
                PointsSelector.getDefaultInstance());
    }

    private static Write setPayload(PointsSelector selector) {
        return new Write(Kind.SET_PAYLOAD, List.of(), selector);
    }

    private static Write delete(PointsSelector selector) {
        return new Write(Kind.DELETE, List.of(), selector);
    }

    boolean addsVectors() {
        return kind == Kind.UPSERT || kind == Kind.UPDATE_VECTORS;
    }

    /** Returns the number of points that the operation names, which is 0 for a filter. */
    int namedPoints() {
        return vectors.size() + selector.getPoints().getIdsCount();
    }
}
