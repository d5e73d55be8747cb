package io.lynse.http.tomcat;

import io.lynse.error.LynseError;
import io.lynse.http.error.HttpErrors;
import io.lynse.net.RejectionLog;
import io.lynse.tls.CertificateRejection;
import io.lynse.tls.Tls;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.apache.catalina.Globals;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * Requires a node certificate for the internal HTTP routes. A connection that was accepted once
 * stays accepted, so that a rotation of the authority does not fail a request on a pooled
 * connection.
 */
final class NodeCertificateFilter implements Filter {

    private static final int CONNECTIONS_MAX = 8192;

    private final Tls tls;
    private final RejectionLog rejections = CertificateRejection.newLog();

    /** The ids of accepted connections, least recently used first. Tomcat never reuses an id. */
    private final SequencedSet<String> accepted = new LinkedHashSet<>();

    NodeCertificateFilter(Tls tls) {
        this.tls = tls;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        String connection = request.getServletConnection().getConnectionId();
        String cause = isAccepted(connection) ? null : tls.rejectionOf(chainOf(request));
        if (cause == null) {
            accept(connection);
            chain.doFilter(request, response);
            return;
        }
        rejections.warn(request.getRemoteAddr(), cause);
        var http = (HttpServletResponse) response;
        http.setHeader(CertificateRejection.HEADER, cause);
        // The caller can present another certificate only on another connection.
        http.setHeader("Connection", "close");
        HttpErrors.error(
                (HttpServletRequest) request,
                http,
                new LynseError.Unauthorized(CertificateRejection.message(cause)));
    }

    private static List<X509Certificate> chainOf(ServletRequest request) {
        return request.getAttribute(Globals.CERTIFICATES_ATTR) instanceof X509Certificate[] chain
                ? List.of(chain)
                : List.of();
    }

    private synchronized boolean isAccepted(String connection) {
        return accepted.contains(connection);
    }

    private synchronized void accept(String connection) {
        accepted.addLast(connection);
        if (accepted.size() > CONNECTIONS_MAX) accepted.removeFirst();
    }
}
