package io.lynse.http.tomcat;

import io.lynse.net.TrustedProxies;

import jakarta.servlet.ServletException;

import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

import java.io.IOException;
import java.util.Collections;
import java.util.List;

/**
 * Replaces the address of a trusted proxy with its client's, on every port. Unlike Tomcat's {@code
 * RemoteIpValve}, it accepts only IP addresses, and changes nothing else in the request.
 */
public final class ClientAddressValve extends ValveBase {
    private final TrustedProxies proxies;

    public ClientAddressValve(TrustedProxies proxies) {
        super(/* asyncSupported= */ true);
        this.proxies = proxies;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        List<String> headers = Collections.list(request.getHeaders("X-Forwarded-For"));
        if (!headers.isEmpty()) {
            request.setRemoteAddr(
                    proxies.findClient(request.getPeerAddr(), String.join(",", headers)));
        }
        getNext().invoke(request, response);
    }
}
