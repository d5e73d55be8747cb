package io.lynse.shard.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lynse.wire.v1.Heard;
import io.lynse.wire.v1.MemberMessage;
import io.lynse.wire.v1.ReplicationGrpc;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

class GrpcServerStopIT {

    /** A replication stream from another member stays open as long as both run. */
    @Test
    void aStopDoesNotWaitForOtherMembers(@TempDir Path directory) throws Exception {
        try (var shard = RunningShard.open(directory)) {
            shard.promote(1);
            var ended = new CompletableFuture<Status>();
            StreamObserver<MemberMessage> call =
                    ReplicationGrpc.newStub(shard.authenticatedChannel())
                            .tell(
                                    new StreamObserver<>() {
                                        @Override
                                        public void onNext(Heard ack) {}

                                        @Override
                                        public void onError(Throwable failure) {
                                            ended.complete(Status.fromThrowable(failure));
                                        }

                                        @Override
                                        public void onCompleted() {
                                            ended.complete(Status.OK);
                                        }
                                    });
            call.onNext(
                    MemberMessage.newBuilder()
                            .setIntroduction(
                                    MemberMessage.Introduction.newBuilder()
                                            .setClusterId("cluster-1")
                                            .setGroup(RunningShard.GROUP)
                                            .setUri("http://other:7638")
                                            .setNodeId("other"))
                            .build());
            shard.promote(1); // uses the same connection, so the call above has arrived
            assertTimeoutPreemptively(
                    Duration.ofSeconds(30), () -> shard.server.stop(Duration.ofMinutes(5)));
            Status status = ended.get(30, TimeUnit.SECONDS);
            assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(status.getDescription()).contains("the node is stopping");
        }
    }
}
