package io.lynse.tests.replication;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.lynse.error.LynseError;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.ShardGrpc;
import io.lynse.wire.v1.WriteChunk;
import io.lynse.wire.v1.WriteHeader;
import io.lynse.wire.v1.WriteReply;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Lets a test act between a coordinator's attempt to write and its response. */
final class ScriptedWrites implements ClientInterceptor {

    /** Handles one attempt. */
    interface Script {
        /**
         * Returns the response, or null to break the connection.
         *
         * @param send delivers the entry to the primary; it may be called later or never
         */
        @Nullable WriteReply run(Supplier<WriteReply> send);
    }

    private final Map<String, Queue<Script>> scripts = new ConcurrentHashMap<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    /** Adds one script for each of the next attempts on a group. Claims of keys do not count. */
    void onNext(ShardGroupId group, Script... attempts) {
        queue(group.value()).addAll(List.of(attempts));
    }

    /** Fails if a script has failed or has not run, and discards all scripts. */
    void verifyAndReset() {
        boolean allRan = scripts.values().stream().allMatch(Queue::isEmpty);
        List<Throwable> failed = List.copyOf(failures);
        scripts.clear();
        failures.clear();
        if (!failed.isEmpty()) throw new AssertionError("a script failed", failed.getFirst());
        if (!allRan) throw new AssertionError("an expected attempt was not made");
    }

    private Queue<Script> queue(String group) {
        return scripts.computeIfAbsent(group, _ -> new ConcurrentLinkedQueue<>());
    }

    @Override
    @SuppressWarnings("unchecked") // the method determines the message types
    public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        if (!method.getFullMethodName().equals(ShardGrpc.getWriteMethod().getFullMethodName())) {
            return next.newCall(method, options);
        }
        return (ClientCall<Q, R>)
                new BufferedCall(next, Objects.requireNonNull(options.getExecutor()));
    }

    private final class BufferedCall extends ClientCall<WriteChunk, WriteReply> {
        private final Channel channel;
        private final Executor callbacks;
        private final List<WriteChunk> chunks = new ArrayList<>();
        private Listener<WriteReply> listener = new Listener<>() {};

        BufferedCall(Channel channel, Executor callbacks) {
            this.channel = channel;
            this.callbacks = callbacks;
        }

        @Override
        public void start(Listener<WriteReply> responses, Metadata headers) {
            listener = responses;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {}

        @Override
        public void sendMessage(WriteChunk chunk) {
            chunks.add(chunk);
        }

        @Override
        public void halfClose() {
            // Another thread keeps the script's own calls out of this call's context.
            Thread.startVirtualThread(this::runScript);
        }

        private void runScript() {
            WriteHeader header = chunks.getFirst().getHeader();
            Script script =
                    header.getEntryType() == EntryType.CLAIM_KEY_VALUE
                            ? null
                            : queue(header.getFence().getGroup()).poll();
            try {
                respond(script == null ? send() : script.run(this::send));
            } catch (RuntimeException | AssertionError failed) {
                failures.add(failed);
                // A final error ends the request, which would otherwise retry until its deadline.
                var error = new LynseError.Internal("a script failed: " + failed);
                respond(WriteReply.newBuilder().setRefused(ErrorWire.detail(error)).build());
            }
        }

        private void respond(@Nullable WriteReply reply) {
            callbacks.execute(() -> {
                if (reply != null) listener.onMessage(reply);
                listener.onClose(reply == null ? Status.UNAVAILABLE : Status.OK, new Metadata());
            });
        }

        private WriteReply send() {
            var call =
                    ShardGrpc.newBlockingV2Stub(channel)
                            .withDeadlineAfter(ManualCluster.TIMEOUT)
                            .write();
            try {
                for (WriteChunk chunk : chunks) call.write(chunk);
                call.halfClose();
                return call.read();
            } catch (InterruptedException | StatusException failed) {
                throw new IllegalStateException("the write call failed: " + failed, failed);
            }
        }
    }
}
