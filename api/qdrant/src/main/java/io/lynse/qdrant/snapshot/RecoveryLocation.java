package io.lynse.qdrant.snapshot;

import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.snapshots.SnapshotFileName;

import org.jspecify.annotations.Nullable;
import org.springframework.web.util.UriUtils;

import java.nio.charset.StandardCharsets;

/**
 * The {@code location} of a recovery: {@code file:///ANY/PATH/COLLECTION/SNAPSHOT}. Its last two
 * segments select a stored snapshot. It is never opened as a path or an address.
 *
 * @param collection the collection whose snapshot is meant, or null if the location has none
 */
record RecoveryLocation(@Nullable String collection, SnapshotFileName snapshot) {
    private static final String PREFIX = "file:///";

    static RecoveryLocation parse(String location) {
        if (!location.startsWith(PREFIX)) {
            throw QdrantErrors.unsupported(
                    "recovering from a URL (location). Download the file, and send it to"
                            + " snapshots/upload");
        }
        String[] segments = location.substring(PREFIX.length()).split("/", -1);
        SnapshotFileName snapshot =
                Snapshots.parse(segments[segments.length - 1])
                        .orElseThrow(() ->
                                QdrantErrors.unsupported(
                                        "recovering from other files than the server's own"
                                                + " snapshots (location). Use"
                                                + " file:///COLLECTION/SNAPSHOT, or send the"
                                                + " file to snapshots/upload"));
        if (segments.length == 1) return new RecoveryLocation(null, snapshot);
        try {
            return new RecoveryLocation(
                    UriUtils.decode(segments[segments.length - 2], StandardCharsets.UTF_8),
                    snapshot);
        } catch (IllegalArgumentException malformed) {
            throw QdrantErrors.badRequest("location: the percent-encoding is invalid");
        }
    }
}
