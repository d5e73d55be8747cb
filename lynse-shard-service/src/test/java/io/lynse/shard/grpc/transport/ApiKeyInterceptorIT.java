package io.lynse.shard.grpc.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.ClientCalls;
import io.lynse.config.settings.ApiKeys;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.shard.grpc.RunningShard;
import io.lynse.wire.v1.CheckpointFilesGrpc;
import io.lynse.wire.v1.MetadataOwnerGrpc;
import io.lynse.wire.v1.RaftExchangeGrpc;
import io.lynse.wire.v1.ReplicationGrpc;
import io.lynse.wire.v1.ShardGrpc;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tests every method of a node that has the key "sesame" and also accepts "next". The methods come
 * from the service descriptors, so new ones are covered automatically.
 */
class ApiKeyInterceptorIT {

    private static final ApiKeys KEYS = new ApiKeys("sesame", List.of("next"));

    @TempDir Path directory;

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", "sesam", "sesamee", "Sesame", "nex", "sesame,next"})
    void everyMethodRejectsMissingOrWrongKey(@Nullable String wrong) throws IOException {
        try (var shard = RunningShard.open(directory, KEYS, wrong)) {
            assertThat(methods()).hasSize(42 + 7 + 5 + 4 + 1);
            for (MethodDescriptor<?, ?> method : methods()) {
                var rejected =
                        catchThrowableOfType(
                                StatusRuntimeException.class, () -> call(shard, method));
                assertThat(rejected.getStatus().getCode())
                        .as(method.getFullMethodName())
                        .isEqualTo(Status.Code.UNAUTHENTICATED);
                assertThat(GrpcErrors.fromGrpc(rejected))
                        .contains(new LynseError.Unauthorized("Unauthorized"));
            }
            var reflection = new RunningShard.Collector<ServerReflectionResponse>();
            ServerReflectionGrpc.newStub(shard.authenticatedChannel())
                    .serverReflectionInfo(reflection)
                    .onCompleted();
            assertThat(
                            catchThrowableOfType(StatusRuntimeException.class, reflection::all)
                                    .getStatus()
                                    .getCode())
                    .isEqualTo(Status.Code.UNAUTHENTICATED);

            var health =
                    HealthGrpc.newBlockingStub(shard.authenticatedChannel())
                            .check(HealthCheckRequest.getDefaultInstance());
            assertThat(health.getStatus()).as("health stays open").isEqualTo(ServingStatus.SERVING);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"sesame", "next"})
    void everyMethodAcceptsValidKey(String key) throws IOException {
        try (var shard = RunningShard.open(directory, KEYS, key)) {
            for (MethodDescriptor<?, ?> method : methods()) {
                try {
                    call(shard, method);
                } catch (StatusRuntimeException rejected) {
                    // Empty requests pass authentication and fail validation. This node also stores
                    // no metadata and holds no checkpoint lease.
                    assertThat(rejected.getStatus().getCode())
                            .as(method.getFullMethodName())
                            .isIn(rejectionsOf(method));
                }
            }
            var reflection = new RunningShard.Collector<ServerReflectionResponse>();
            var request =
                    ServerReflectionGrpc.newStub(shard.authenticatedChannel())
                            .withDeadlineAfter(20, TimeUnit.SECONDS)
                            .serverReflectionInfo(reflection);
            request.onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
            request.onCompleted();
            assertThat(reflection.all().getFirst().getListServicesResponse().getServiceList())
                    .extracting("name")
                    .contains("lynse.v1.Shard");
        }
    }

    private static List<Status.Code> rejectionsOf(MethodDescriptor<?, ?> method) {
        return switch (String.valueOf(method.getBareMethodName())) {
            case "QueryEvents" -> List.of(Status.Code.UNIMPLEMENTED); // this node has no streams
            case "UploadCheckpoint" -> List.of(Status.Code.FAILED_PRECONDITION); // and no store
            case "DeclareIndexes" -> List.of(Status.Code.FAILED_PRECONDITION); // and no group
            default ->
                    List.of(
                            Status.Code.INVALID_ARGUMENT,
                            Status.Code.UNAVAILABLE,
                            Status.Code.NOT_FOUND);
        };
    }

    private static List<MethodDescriptor<?, ?>> methods() {
        return Stream.of(
                        ShardGrpc.getServiceDescriptor(),
                        MetadataOwnerGrpc.getServiceDescriptor(),
                        RaftExchangeGrpc.getServiceDescriptor(),
                        CheckpointFilesGrpc.getServiceDescriptor(),
                        ReplicationGrpc.getServiceDescriptor())
                .<MethodDescriptor<?, ?>>flatMap(service -> service.getMethods().stream())
                .toList();
    }

    /** Sends one empty message, for any method type. */
    private static <Q, R> void call(RunningShard shard, MethodDescriptor<Q, R> method) {
        var reply = new RunningShard.Collector<R>();
        Q empty = method.parseRequest(new java.io.ByteArrayInputStream(new byte[0]));
        var call =
                shard.authenticatedChannel()
                        .newCall(
                                method,
                                CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS));
        var request = ClientCalls.asyncBidiStreamingCall(call, reply);
        request.onNext(empty);
        request.onCompleted();
        reply.all();
    }
}
