package io.lynse.shard.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.http.auth.ApiKeys;

import org.jspecify.annotations.Nullable;

/** Requires {@code authorization: Bearer KEY} on every call if the node has an API key. */
final class ApiKeyInterceptor implements ServerInterceptor {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final String BEARER = "Bearer ";

    private final ApiKeys keys;

    ApiKeyInterceptor(ApiKeys keys) {
        this.keys = keys;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (isAuthorized(headers.get(AUTHORIZATION))) return next.startCall(call, headers);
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
