package io.lynse.tls;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.lynse.net.RejectionLog;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;

import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Requires a node certificate for every gRPC call. A connection that was accepted once stays
 * accepted. A rejected connection is verified again at each call, because the authority can change.
 */
final class NodeCertificateInterceptor implements ServerInterceptor {

    /** Marks a session. Sessions with a certificate are never resumed: see {@link NodeTrust}. */
    private static final String ACCEPTED = "io.lynse.accepted";

    private final Tls tls;
    private final RejectionLog rejections = CertificateRejection.newLog();

    NodeCertificateInterceptor(Tls tls) {
        this.tls = tls;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        if (session != null && session.getValue(ACCEPTED) != null) {
            return next.startCall(call, headers);
        }
        String cause = tls.current().rejectionOf(chainOf(session));
        if (cause == null) {
            if (session != null) session.putValue(ACCEPTED, true);
            return next.startCall(call, headers);
        }
        rejections.warn(
                String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)), cause);
        call.close(CertificateRejection.status(cause), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private static List<X509Certificate> chainOf(@Nullable SSLSession session) {
        if (session == null) return List.of();
        try {
            return Arrays.stream(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException noCertificate) {
            return List.of();
        }
    }
}
