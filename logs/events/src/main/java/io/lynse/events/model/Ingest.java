package io.lynse.events.model;

import io.lynse.model.logs.LogSettings;
import io.lynse.model.request.IdempotencyKey;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The parsed events of one request.
 *
 * @param arrivalMillis when the request arrived; retention is measured from this time
 * @param key the source of the write ids, so attempts with the same key store each part once
 * @param digest identifies the request's content if the client chose the key, and is otherwise 0
 * @param partial whether to store events even if another group of the request is known to be down
 * @param rotatable whether a {@link Rotation} may move the parts to other groups
 * @param routing maps the parts to groups
 */
public record Ingest(
        List<IngestPart> parts,
        long arrivalMillis,
        IdempotencyKey key,
        long digest,
        boolean partial,
        boolean rotatable,
        IngestRouting routing) {

    public boolean hasClientKey() {
        return digest != 0;
    }

    /**
     * Returns the raw bytes at which this request seals a block. An entry has one value for all its
     * streams, so size rules lower it only if every stream has one.
     *
     * @param settings null if none are recorded
     */
    public long blockBytesMax(long configured, @Nullable LogSettings settings, int groupCount) {
        if (settings == null || settings.rules().isEmpty()) return configured;
        return parts.stream()
                .flatMap(part -> part.streams().stream())
                .map(IngestPart.StreamEvents::stream)
                .distinct()
                .mapToLong(
                        stream -> Math.min(configured, settings.blockBytesMax(stream, groupCount)))
                .max()
                .orElse(configured);
    }
}
