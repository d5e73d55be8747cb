package io.lynse.http.grpc;

import io.lynse.http.routetable.SeparatePort;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/**
 * A gRPC port for clients. {@link GrpcServer} opens the port of each such bean.
 *
 * @param host the address to listen on, or null for that of the HTTP port
 * @param isOptional whether the node starts even if the port cannot be opened
 * @param wrongProtocol the error message for a client that does not speak gRPC
 * @param onBindFailure receives the reason why the port cannot be opened, and may throw to fail the
 *     start
 */
public record GrpcListener(
        SeparatePort served,
        @Nullable String host,
        int port,
        boolean isOptional,
        String wrongProtocol,
        Consumer<String> onBindFailure) {}
