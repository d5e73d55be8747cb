package io.lynse.tests.overload;

import com.google.protobuf.ByteString;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.GZIPOutputStream;

/**
 * One expensive request.
 *
 * @param target the path with its query string, or the name of a gRPC method
 * @param description what a failure report prints
 */
record Request(
        Port port,
        String target,
        Map<String, String> headers,
        ByteString body,
        String description) {
    /** The listeners of a node. */
    enum Port {
        HTTP,
        QDRANT_REST,
        QDRANT_GRPC,
        OTLP_GRPC,
        SYSLOG
    }

    static Request json(Port port, String path, String body) {
        return new Request(
                port,
                path,
                Map.of("Content-Type", "application/json"),
                ByteString.copyFromUtf8(body),
                path + " " + body);
    }

    /** Returns a request whose body is too large or too repetitive to print. */
    static Request post(String path, String contentType, ByteString body, String description) {
        return new Request(Port.HTTP, path, Map.of("Content-Type", contentType), body, description);
    }

    Request withHeader(String name, String value) {
        var all = new HashMap<>(headers);
        all.put(name, value);
        return new Request(port, target, all, body, description);
    }

    Request gzipped() {
        ByteString.Output compressed = ByteString.newOutput();
        try (var out = new GZIPOutputStream(compressed)) {
            body.writeTo(out);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return new Request(port, target, headers, compressed.toByteString(), description + ", gzip")
                .withHeader("Content-Encoding", "gzip");
    }
}
