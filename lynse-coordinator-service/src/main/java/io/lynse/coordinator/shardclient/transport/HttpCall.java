package io.lynse.coordinator.shardclient.transport;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.lynse.tls.CertificateRejection;
import io.lynse.wire.GrpcWeb;
import io.lynse.wire.GrpcWeb.Frame;
import io.lynse.wire.MessageLimits;
import io.lynse.wire.ScanWire;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs one gRPC call as one HTTP/1.1 request.
 *
 * <p>The whole request is sent before the response is read, so a node that rejects a call early
 * must still consume the body. The call runs on its own thread, and notifies its listener on the
 * caller's executor, as gRPC requires. A deadline or a cancellation ends the call through its
 * {@link Context}.
 */
final class HttpCall<Q, A> extends ClientCall<Q, A> {

    private final MethodDescriptor<Q, A> method;
    private final HttpRequest.Builder request;
    private final HttpClient client;
    private final Executor executor;
    private final @Nullable Deadline deadline;
    private final Context.CancellableContext context;
    private final OutgoingBody body = new OutgoingBody(() -> notifyListener(Listener::onReady));
    private final Semaphore requested = new Semaphore(0);
    private final AtomicBoolean closed = new AtomicBoolean();
    private @Nullable Listener<A> listener;
    private @Nullable Thread callThread;

    HttpCall(
            MethodDescriptor<Q, A> method,
            CallOptions options,
            HttpRequest.Builder request,
            HttpClient client,
            ScheduledExecutorService timer) {
        this.method = method;
        this.request = request;
        this.client = client;
        this.executor =
                Objects.requireNonNull(
                        options.getExecutor(), "the HTTP transport supports only blocking stubs");
        this.deadline = options.getDeadline();
        this.context =
                deadline == null
                        ? Context.current().withCancellation()
                        : Context.current().withDeadline(deadline, timer);
    }

    private interface Event<A> {
        void on(Listener<A> listener);
    }

    @Override
    public void start(Listener<A> responseListener, Metadata headers) {
        listener = responseListener;
        if (headers.containsKey(ScanWire.PROFILE_HEADER))
            request.header(ScanWire.PROFILE_HEADER.name(), "true");
        if (deadline != null) {
            request.header(
                    GrpcWeb.TIMEOUT,
                    GrpcWeb.timeout(
                            Duration.ofNanos(
                                    Math.max(1, deadline.timeRemaining(TimeUnit.NANOSECONDS)))));
        }
        callThread = Thread.ofVirtual().name("http-call").unstarted(this::run);
        callThread.start();
        context.addListener(
                ended -> end(cancellationStatus(ended.cancellationCause()), new Metadata()),
                Runnable::run);
    }

    @Override
    public void request(int count) {
        requested.release(count);
    }

    @Override
    public boolean isReady() {
        return body.isReady();
    }

    @Override
    public void sendMessage(Q message) {
        try (InputStream bytes = method.streamRequest(message)) {
            body.add(bytes.readAllBytes());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    @Override
    public void halfClose() {
        body.complete();
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        end(Status.CANCELLED.withDescription(message).withCause(cause), new Metadata());
    }

    private void run() {
        try {
            HttpResponse<InputStream> response =
                    client.send(
                            request.POST(BodyPublishers.ofInputStream(() -> body)).build(),
                            BodyHandlers.ofInputStream());
            try (InputStream in = response.body()) {
                if (!response.headers()
                        .firstValue("content-type")
                        .filter(GrpcWeb.CONTENT_TYPE::equals)
                        .isPresent()) {
                    end(statusOfHttpError(response), new Metadata());
                    return;
                }
                StatusException ended = deliverMessages(in).parseStatus();
                // Read to the end, so that the connection can be reused.
                in.transferTo(OutputStream.nullOutputStream());
                end(
                        ended.getStatus(),
                        Objects.requireNonNullElseGet(ended.getTrailers(), Metadata::new));
            }
        } catch (HttpConnectTimeoutException timeout) {
            var notConnected = new ConnectException("connection timed out");
            notConnected.initCause(timeout);
            end(Status.UNAVAILABLE.withCause(notConnected), new Metadata());
        } catch (IOException failure) {
            end(Status.UNAVAILABLE.withCause(failure), new Metadata());
        } catch (InterruptedException _) {
            // The interrupting thread has already ended the call.
        } catch (RuntimeException unexpected) {
            end(Status.INTERNAL.withCause(unexpected), new Metadata());
        }
    }

    /** Delivers messages as the listener requests them, and returns the trailers. */
    private Frame deliverMessages(InputStream in) throws IOException, InterruptedException {
        for (Frame next = Frame.read(in, MessageLimits.REPLY_BYTES_MAX);
                next != null;
                next = Frame.read(in, MessageLimits.REPLY_BYTES_MAX)) {
            if (next.trailers()) return next;
            A message = method.parseResponse(new ByteArrayInputStream(next.bytes()));
            requested.acquire();
            notifyListener(to -> to.onMessage(message));
        }
        throw new EOFException("the response ended without trailers");
    }

    /**
     * Maps a response that is not gRPC-Web, which comes from a proxy or from a node without this
     * transport.
     */
    private static Status statusOfHttpError(HttpResponse<?> response) {
        Optional<String> rejection = response.headers().firstValue(CertificateRejection.HEADER);
        if (rejection.isPresent()) return CertificateRejection.status(rejection.get());
        int status = response.statusCode();
        return switch (status) {
            case 401, 403 -> Status.UNAUTHENTICATED;
            case 404 ->
                    Status.UNIMPLEMENTED.withDescription(
                            "the node does not support calls over HTTP");
            default -> Status.UNAVAILABLE.withDescription("HTTP status " + status);
        };
    }

    private static Status cancellationStatus(@Nullable Throwable cause) {
        return cause instanceof TimeoutException
                ? Status.DEADLINE_EXCEEDED
                : Status.CANCELLED.withCause(cause);
    }

    private void end(Status status, Metadata trailers) {
        if (!closed.compareAndSet(false, true)) return;
        body.abort("the call has ended");
        if (callThread != null && callThread != Thread.currentThread()) callThread.interrupt();
        executor.execute(() -> Objects.requireNonNull(listener).onClose(status, trailers));
        context.cancel(null);
    }

    private void notifyListener(Event<A> event) {
        if (!closed.get()) executor.execute(() -> event.on(Objects.requireNonNull(listener)));
    }
}
