package io.lynse.http.ingest;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;

import io.lynse.http.auth.Tenant;
import io.lynse.ingest.IngestLimits;
import io.lynse.model.Checksums;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Objects;

/** A decompressed request body. Enforces the size limit, and computes the request's digest. */
final class IngestBody extends InputStream {
    /** The headers that change which events a body stands for. */
    private static final List<String> DIGESTED_HEADERS =
            List.of("X-Index", "X-Host", "X-Source", "X-Source-Type");

    /** These count only if present, so that other requests have the digest of release 0.2.0. */
    private static final List<String> OPTION_HEADERS =
            List.of(
                    IngestOptions.TIMEZONE_HEADER,
                    IngestOptions.MULTILINE_HEADER,
                    LineEvents.CONTEXT_HEADER,
                    Tenant.HEADER);

    private final InputStream in;
    private final @Nullable MessageDigest digest;
    private final HashStream64 fingerprint = Hashing.xxh3_64().hashStream();
    private long received;

    IngestBody(HttpServletRequest request, boolean digested) throws IOException {
        if (request.getContentLengthLong() > IngestLimits.BODY_BYTES_MAX)
            throw SizeRejections.bodyTooLarge();
        in = request.getInputStream();
        String head = head(request);
        digest = digested ? startDigest(head) : null;
        fingerprint.putString(head).putString(request.getRemoteAddr());
    }

    private static String head(HttpServletRequest request) {
        var head = new StringBuilder(request.getRequestURI());
        head.append('\n').append(Objects.toString(request.getQueryString(), "")).append('\n');
        for (String name : DIGESTED_HEADERS)
            head.append(Objects.toString(request.getHeader(name), "")).append('\n');
        for (String name : OPTION_HEADERS) {
            String value = request.getHeader(name);
            if (value != null) head.append(name).append(": ").append(value).append('\n');
        }
        return head.toString();
    }

    private static MessageDigest startDigest(String head) {
        MessageDigest digest = Checksums.sha256();
        digest.update(head.getBytes(StandardCharsets.UTF_8));
        return digest;
    }

    long receivedBytes() {
        return received;
    }

    /** Returns the digest after the body has been read, or 0 if none was requested. */
    long finishDigest() {
        return digest == null ? 0 : ByteBuffer.wrap(digest.digest()).getLong() | 1;
    }

    /** Returns a hash of the sender's address and the request, after the body has been read. */
    long fingerprint() {
        return fingerprint.getAsLong();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int count = in.read(target, offset, length);
        if (count <= 0) return count;
        received += count;
        if (received > IngestLimits.BODY_BYTES_MAX) throw SizeRejections.bodyTooLarge();
        if (digest != null) digest.update(target, offset, count);
        else fingerprint.putBytes(target, offset, count);
        return count;
    }
}
