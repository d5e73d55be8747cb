package io.lynse.qdrant.model;

import io.qdrant.client.grpc.Points.PointsOperationResponse;
import io.qdrant.client.grpc.Points.UpdateResult;
import io.qdrant.client.grpc.Points.UpdateStatus;

/**
 * The result of every write. A write is durable and visible when it returns, even without {@code
 * wait}.
 */
public final class Completed {
    public static final UpdateResult RESULT =
            UpdateResult.newBuilder().setOperationId(0).setStatus(UpdateStatus.Completed).build();
    public static final PointsOperationResponse RESPONSE =
            PointsOperationResponse.newBuilder().setResult(RESULT).build();

    private Completed() {}
}
