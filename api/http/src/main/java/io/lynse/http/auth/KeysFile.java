package io.lynse.http.auth;

import io.lynse.task.PeriodicTask;
import io.lynse.text.TextFile;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The keys of {@code --api-keys-file}, reloaded when the file changes.
 *
 * <p>The content is polled, because Kubernetes replaces a mounted Secret by swapping a symbolic
 * link. A change applies once two consecutive polls have read the same content, which skips a file
 * that an editor is still writing. An unusable file never replaces the last valid keys.
 */
public final class KeysFile implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(KeysFile.class);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final Path path;
    private final PeriodicTask poller = new PeriodicTask("lynse-keys", POLL_INTERVAL, this::poll);

    private final AtomicLong reloads = new AtomicLong();
    private volatile NamedKeys keys;
    private volatile String failure = "";
    private Content polled;
    private Content handled;

    /** The result of one read. The error is null if the file was readable. */
    private record Content(String text, @Nullable String error) {}

    /**
     * Loads the file.
     *
     * @throws IllegalArgumentException if the file is unreadable, invalid or has no keys
     */
    public KeysFile(Path path) {
        this.path = path;
        polled = read(path);
        handled = polled;
        keys = parse(path, polled);
    }

    /**
     * Checks a file without keeping its keys.
     *
     * @throws IllegalArgumentException if the file is unreadable, invalid or has no keys
     */
    public static void validate(Path path) {
        var _ = parse(path, read(path));
    }

    /** Starts polling. */
    public void start() {
        poller.start();
    }

    synchronized void poll() {
        Content previous = polled;
        polled = read(path);
        if (!polled.equals(previous) || polled.equals(handled)) return;
        handled = polled;
        try {
            keys = parse(path, polled);
            reloads.incrementAndGet();
            failure = "";
            log.atInfo()
                    .addKeyValue("file", path)
                    .addKeyValue("keys", keys.size())
                    .log("API keys reloaded");
        } catch (IllegalArgumentException invalid) {
            failure = String.valueOf(invalid.getMessage());
            log.atWarn()
                    .addKeyValue("reason", invalid.getMessage())
                    .log("cannot reload the API keys; the previous keys stay valid");
        }
    }

    private static Content read(Path path) {
        try {
            return new Content(TextFile.read(path), null);
        } catch (TextFile.UnreadableException unreadable) {
            return new Content("", "keys file " + unreadable.getMessage());
        }
    }

    private static NamedKeys parse(Path path, Content content) {
        if (content.error() != null) throw new IllegalArgumentException(content.error());
        try {
            return NamedKeys.parse(content.text());
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(
                    "keys file " + path + " " + invalid.getMessage(), invalid);
        }
    }

    NamedKeys keys() {
        return keys;
    }

    long reloads() {
        return reloads.get();
    }

    /** Returns why the file on disk is refused, or an empty string. */
    String failure() {
        return failure;
    }

    String fingerprint() {
        return keys.fingerprint();
    }

    @Override
    public void close() {
        poller.close();
    }
}
