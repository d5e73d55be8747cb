package io.lynse.coordinator.shardclient.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.BlockingClientCall;
import io.lynse.wire.v1.Chunk;
import io.lynse.wire.v1.QueryEventsReply;
import io.lynse.wire.v1.QueryEventsRequest;
import io.lynse.wire.v1.ShardGrpc;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;

class ChunkedDownloadTest {
    private static final int FIELD = QueryEventsReply.RESPONSE_FIELD_NUMBER;
    private static final ByteString RESPONSE = ByteString.copyFromUtf8("0123456789".repeat(30));
    private static final ByteString MESSAGE =
            QueryEventsReply.newBuilder().setResponse(RESPONSE).build().toByteString();

    private boolean cancelled;

    /** Returns a call that delivers one chunk for each request. */
    private BlockingClientCall<?, Chunk> call(ByteString... chunks) {
        var channel =
                new Channel() {
                    @Override
                    public String authority() {
                        return "test";
                    }

                    @Override
                    public <Q, A> ClientCall<Q, A> newCall(
                            MethodDescriptor<Q, A> method, CallOptions options) {
                        return new ClientCall<>() {
                            private final Deque<ByteString> unsent =
                                    new ArrayDeque<>(List.of(chunks));
                            private Listener<A> listener = new Listener<>() {};

                            @Override
                            public void start(Listener<A> started, Metadata headers) {
                                listener = started;
                            }

                            @Override
                            public void request(int count) {
                                Objects.requireNonNull(options.getExecutor())
                                        .execute(() -> {
                                            if (unsent.isEmpty())
                                                listener.onClose(Status.OK, new Metadata());
                                            else
                                                listener.onMessage(
                                                        method.parseResponse(
                                                                Chunk.newBuilder()
                                                                        .setData(unsent.remove())
                                                                        .build()
                                                                        .toByteString()
                                                                        .newInput()));
                                        });
                            }

                            @Override
                            public void cancel(
                                    @Nullable String message, @Nullable Throwable cause) {
                                cancelled = true;
                            }

                            @Override
                            public void halfClose() {}

                            @Override
                            public void sendMessage(Q message) {}
                        };
                    }
                };
        return ShardGrpc.newBlockingV2Stub(channel)
                .queryEvents(QueryEventsRequest.getDefaultInstance());
    }

    @Test
    void reservesTheSizeOfTheFieldAndJoinsItsChunks() throws Exception {
        var reserved = new ArrayList<Long>();

        assertThat(
                        ChunkedDownload.readField(
                                call(MESSAGE.substring(0, 100), MESSAGE.substring(100)),
                                FIELD,
                                reserved::add))
                .isEqualTo(RESPONSE.toByteArray());
        assertThat(ChunkedDownload.readField(call(), FIELD, reserved::add)).isEmpty();
        assertThat(reserved).containsExactly(300L, 0L);
    }

    @Test
    void rejectsATruncatedMessage() {
        assertThatThrownBy(() ->
                        ChunkedDownload.readField(call(MESSAGE.substring(0, 100)), FIELD, _ -> {}))
                .isInstanceOf(InvalidProtocolBufferException.class);
    }

    @Test
    void cancelsTheCallIfTheMemoryIsRefused() {
        var refusal = new IllegalStateException();

        assertThatThrownBy(() ->
                        ChunkedDownload.readField(
                                call(MESSAGE),
                                FIELD,
                                _ -> {
                                    throw refusal;
                                }))
                .isSameAs(refusal);
        assertThat(cancelled).isTrue();
    }
}
