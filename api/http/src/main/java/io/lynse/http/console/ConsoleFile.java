package io.lynse.http.console;

import org.springframework.util.DigestUtils;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.GZIPOutputStream;

/** One file of the console in memory, both plain and compressed. */
final class ConsoleFile {

    private final String contentType;
    private final byte[] plain;
    private final byte[] gzipped;
    private final String etag;

    ConsoleFile(String contentType, byte[] content) throws IOException {
        this.contentType = contentType;
        plain = content;
        var compressed = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(compressed)) {
            gzip.write(content);
        }
        gzipped = compressed.toByteArray();
        etag = "W/\"" + DigestUtils.md5DigestAsHex(content) + "\"";
    }

    String contentType() {
        return contentType;
    }

    byte[] body(boolean gzip) {
        return gzip ? gzipped : plain;
    }

    /**
     * Returns a tag that depends only on the content, so all nodes behind a load balancer agree on
     * it. The tag is weak, because both encodings share it.
     */
    String etag() {
        return etag;
    }
}
