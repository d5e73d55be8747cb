package io.lynse.coordinator.recovery;

import io.lynse.coordinator.metadata.StateFile;
import io.lynse.metadata.ClusterImage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The base image of an unfinished recovery, stored in a data directory. A recovery moves the Raft
 * logs aside first, so a second attempt would otherwise lose the changes that only a log had.
 */
public final class SavedImage {

    private final Path file;

    public SavedImage(Path dataDirectory) {
        file = dataDirectory.resolve("recovery-image.json");
    }

    /**
     * Returns the saved image if it is a newer image of the same cluster, or else the given one.
     */
    public ClusterImage newest(ClusterImage cached) {
        return StateFile.peek(file)
                .filter(saved -> saved.clusterId().equals(cached.clusterId()))
                .filter(saved -> saved.metaEpoch() > cached.metaEpoch())
                .orElse(cached);
    }

    void save(ClusterImage image) {
        try (StateFile state = StateFile.open(file)) {
            state.write(image);
        }
    }

    void delete() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException ignored) {
            // The recovered metadata has a higher version, so the file has no effect.
        }
    }
}
