package io.lynse.http.snapshot;

import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpRejection;
import io.lynse.model.collection.CollectionName;
import io.lynse.snapshots.SnapshotFile;
import io.lynse.snapshots.SnapshotFileName;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The encoding of the calls between coordinators about snapshot files. The query has all arguments.
 * A list of files has one line per file: its name, its size and its checksum.
 */
final class SnapshotCalls {
    /** Lists, reads and deletes the files of the receiving process. */
    static final String FILES = "/internal/snapshot_files";

    /** Creates and restores snapshots on the leader. */
    static final String JOBS = "/internal/snapshot_jobs";

    private SnapshotCalls() {}

    static String target(String path, String operation, CollectionName collection) {
        return path
                + "?operation="
                + operation
                + "&database_name="
                + escape(collection.database())
                + "&collection_name="
                + escape(collection.collection());
    }

    static String escape(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    static byte[] encode(List<SnapshotFile> files) {
        return files.stream()
                .map(file -> file.name() + " " + file.bytes() + " " + file.sha256().strip() + "\n")
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
    }

    static List<SnapshotFile> decode(byte[] body) {
        return new String(body, StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split(" ", 3))
                .map(parts -> new SnapshotFile(name(parts[0]), Long.parseLong(parts[1]), parts[2]))
                .toList();
    }

    static SnapshotFileName name(String text) {
        return SnapshotFileName.parse(text)
                .orElseThrow(() ->
                        new HttpRejection(
                                400, ErrorCodes.INVALID_ARGUMENT, "name: not a snapshot's name"));
    }

    /** Returns whether the other process runs a release without snapshot files. */
    static boolean isUnknownRoute(HttpResponse<byte[]> response) {
        return response.statusCode() == 404 && response.body().length == 0;
    }

    /** Returns the error with which to answer the client after a failed call. */
    static HttpRejection error(HttpResponse<byte[]> response) {
        if (isUnknownRoute(response)) {
            return new HttpRejection(
                    503,
                    ErrorCodes.UNAVAILABLE,
                    "The leader runs an older release. Upgrade all coordinators.");
        }
        if (response.statusCode() == 401) {
            return new HttpRejection(
                    503,
                    ErrorCodes.UNAVAILABLE,
                    "Another coordinator rejected this one. All coordinators need the same"
                        + " --api-key, and a certificate of --tls-authority if that is required.");
        }
        try {
            JsonNode body = JsonMapper.shared().readTree(response.body());
            return new HttpRejection(
                    response.statusCode(),
                    body.required("code").asString(),
                    body.required("error").asString());
        } catch (JacksonException | IllegalArgumentException plainText) {
            return new HttpRejection(
                    response.statusCode(),
                    ErrorCodes.INVALID_ARGUMENT,
                    new String(response.body(), StandardCharsets.UTF_8));
        }
    }
}
