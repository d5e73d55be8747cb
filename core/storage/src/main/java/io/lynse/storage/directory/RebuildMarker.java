package io.lynse.storage.directory;

import io.lynse.model.cluster.DataIntegrity;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Marks this node's data for rebuild. It is stored in the file {@code given-up}, with the state's
 * name on the first line and the reason on the following lines. The file is deleted when the data
 * is replaced.
 *
 * @param state either {@link DataIntegrity#CORRUPT} or {@link DataIntegrity#LOST}
 * @param reason a human-readable explanation
 */
public record RebuildMarker(DataIntegrity state, String reason) {

    public static final String FILE = "given-up";

    public RebuildMarker {
        if (state != DataIntegrity.CORRUPT && state != DataIntegrity.LOST) {
            throw new IllegalArgumentException(
                    "cannot mark data for rebuild in state " + state.text());
        }
    }

    public static @Nullable RebuildMarker read(DataDirectory directory) {
        byte[] content = AtomicFile.read(directory.resolve(FILE)).orElse(null);
        if (content == null) return null;
        String[] lines = new String(content, StandardCharsets.UTF_8).split("\n", 2);
        DataIntegrity state = DataIntegrity.named(lines[0]);
        String reason =
                lines.length < 2
                        ? "the file " + directory.resolve(FILE) + " is not readable"
                        : lines[1].strip();
        // If the state is unreadable, assume the worse one.
        return new RebuildMarker(
                state == DataIntegrity.CORRUPT ? state : DataIntegrity.LOST, reason);
    }

    public void write(DataDirectory directory) {
        Path file = directory.resolve(FILE);
        AtomicFile.write(
                file, (state.text() + "\n" + reason + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
