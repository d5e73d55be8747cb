package io.lynse.shard.grpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.request.Deadline;
import io.lynse.shard.grpc.transport.NodeChannels;
import io.lynse.wire.v1.MemberProbe;
import io.lynse.wire.v1.ProbeReply;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Passes each call to the hosted member that its header names. */
public record MemberRouter(Function<String, Optional<MemberEndpoint>> members) {

    private static final Duration RETRY_AFTER = Duration.ofMillis(200);

    /** Returns a service whose methods are all routed by the header. */
    ServerServiceDefinition route(ServiceDescriptor service) {
        var routed = ServerServiceDefinition.builder(service);
        service.getMethods().forEach(method -> addMethod(routed, method));
        return routed.build();
    }

    private <Q, R> void addMethod(
            ServerServiceDefinition.Builder service, MethodDescriptor<Q, R> method) {
        service.addMethod(method, this::startCall);
    }

    private <Q, R> ServerCall.Listener<Q> startCall(ServerCall<Q, R> call, Metadata headers) {
        String member = headers.get(NodeChannels.MEMBER);
        if (member == null) {
            return reject(
                    call,
                    LynseError.invalid(
                            HostedUri.HEADER,
                            "this node hosts several members; address one as"
                                    + " grpc://HOST:PORT/MEMBER"));
        }
        return members.apply(member)
                .map(endpoint -> endpoint.startCall(call, headers))
                .orElseGet(() -> rejectAbsent(call, member));
    }

    /** Rejects a call with an error that tells the caller that nothing was executed. */
    static <Q> ServerCall.Listener<Q> rejectAbsent(ServerCall<Q, ?> call, String member) {
        return reject(call, absent(member));
    }

    static LynseError absent(String member) {
        return new LynseError.Unavailable(
                "member "
                        + member
                        + " is not running on this node; it is starting, has failed or has"
                        + " moved",
                RETRY_AFTER);
    }

    /** Returns a hash of the state of the named members. Never blocks. */
    public long stateDigest(List<String> names, boolean replacesProbes) {
        long digest = 0;
        for (String name : names) {
            MemberEndpoint endpoint = members.apply(name).orElse(null);
            if (endpoint != null) digest = 31 * digest + endpoint.stateDigest(replacesProbes);
        }
        return digest;
    }

    /** Starts the probe of one member without blocking. */
    public CompletableFuture<ProbeReply> startProbe(MemberProbe probe, Deadline deadline) {
        return members.apply(probe.getMember())
                .flatMap(endpoint -> endpoint.startProbe(probe.getRequest(), deadline))
                .orElseThrow(() -> new LynseException(absent(probe.getMember())));
    }

    /** Returns the endpoint of a member. Throws Unavailable if the member is not running. */
    MemberEndpoint require(String member) {
        return members.apply(member).orElseThrow(() -> new LynseException(absent(member)));
    }

    private static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, LynseError error) {
        StatusRuntimeException rejection = GrpcErrors.toGrpc(error);
        Metadata trailers = rejection.getTrailers();
        call.close(rejection.getStatus(), trailers == null ? new Metadata() : trailers);
        return new ServerCall.Listener<>() {};
    }
}
