package io.lynse.shard.grpc.transport;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.lynse.config.settings.ApiKeys;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.net.RejectionLog;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Requires {@code authorization: Bearer KEY} on every call if the node has an API key. */
public final class ApiKeyInterceptor implements ServerInterceptor {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final String BEARER = "Bearer ";

    private final ApiKeys keys;
    private final RejectionLog rejections =
            new RejectionLog(
                    LoggerFactory.getLogger(ApiKeyInterceptor.class),
                    "rejected a gRPC call without a valid API key");

    public ApiKeyInterceptor(ApiKeys keys) {
        this.keys = keys;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String authorization = headers.get(AUTHORIZATION);
        if (isAuthorized(authorization)) return next.startCall(call, headers);
        rejections.warn(
                String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
                authorization == null ? "no key" : "wrong key");
        StatusRuntimeException rejection =
                GrpcErrors.toGrpc(new LynseError.Unauthorized("Unauthorized"));
        Metadata trailers = rejection.getTrailers();
        call.close(rejection.getStatus(), trailers == null ? new Metadata() : trailers);
        return new ServerCall.Listener<>() {};
    }

    private boolean isAuthorized(@Nullable String header) {
        return keys.accepts(
                header != null && header.startsWith(BEARER)
                        ? header.substring(BEARER.length())
                        : null);
    }
}
