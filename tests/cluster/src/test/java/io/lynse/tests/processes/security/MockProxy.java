package io.lynse.tests.processes.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.lynse.testkit.http.MockEmbeddings;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

import javax.net.ssl.SSLContext;

/** A proxy on loopback that requires a password. It answers for every host and forwards nothing. */
final class MockProxy implements AutoCloseable {

    private static final String ROLE_CREDENTIALS =
            """
            <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
            <AccessKeyId>id</AccessKeyId><SecretAccessKey>key</SecretAccessKey>
            <SessionToken>token</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration>
            </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
            """;

    final Set<String> requestedHosts = ConcurrentHashMap.newKeySet();
    final Set<String> servedHosts = ConcurrentHashMap.newKeySet();

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
    private final SSLContext tls;
    private final String authorization;

    MockProxy(SSLContext tls, String credentials) throws IOException {
        this.tls = tls;
        authorization =
                "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(ISO_8859_1));
        Thread.startVirtualThread(this::acceptAndServe);
    }

    int port() {
        return server.getLocalPort();
    }

    private void acceptAndServe() {
        try (Socket socket = server.accept()) {
            Thread.startVirtualThread(this::acceptAndServe);
            serve(socket, false);
        } catch (IOException closed) {
            // The proxy or the client has closed its socket.
        }
    }

    private void serve(Socket socket, boolean inTunnel) throws IOException {
        var input = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
        String requestLine = input.readLine();
        if (requestLine == null) return;
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        input.lines()
                .takeWhile(line -> !line.isEmpty())
                .map(line -> line.split(": *", 2))
                .forEach(header -> headers.put(header[0], header[1]));
        input.skip(Long.parseLong(headers.getOrDefault("Content-Length", "0")));
        String host = headers.getOrDefault("Host", "").replaceFirst(":\\d+$", "");
        requestedHosts.add(host);
        if (inTunnel && headers.containsKey("Proxy-Authorization")) {
            respond(socket, "400 Proxy password sent to the endpoint", "");
        } else if (!inTunnel && !authorization.equals(headers.get("Proxy-Authorization"))) {
            respond(socket, "407 Denied\r\nProxy-Authenticate: Basic realm=\"mock\"", "");
        } else if (requestLine.startsWith("CONNECT ")) {
            socket.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(ISO_8859_1));
            try (Socket tunnel = tls.getSocketFactory().createSocket(socket, null, true)) {
                serve(tunnel, true);
            }
        } else {
            servedHosts.add(host);
            respond(socket, "200 OK", bodyFor(host));
        }
    }

    private static String bodyFor(String host) {
        return switch (host) {
            case "sts.test" -> ROLE_CREDENTIALS;
            case "s3.test" -> "<ListBucketResult/>";
            case "embeddings.test" ->
                    MockEmbeddings.Response.of(List.of(MockEmbeddings.vector("sky"))).body();
            default -> "";
        };
    }

    private static void respond(Socket socket, String head, String body) throws IOException {
        String response =
                "HTTP/1.1 %s\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                        .formatted(head, body.length(), body);
        socket.getOutputStream().write(response.getBytes(ISO_8859_1));
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
