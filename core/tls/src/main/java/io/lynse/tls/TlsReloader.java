package io.lynse.tls;

import io.lynse.config.settings.TlsSettings;
import io.lynse.task.PeriodicTask;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/**
 * Polls the TLS files, and installs them when their content changes. File events and modification
 * times would miss the symbolic link swap with which Kubernetes updates a Secret.
 *
 * <p>The files are replaced one at a time, so a change counts only after two polls have read the
 * same content. Unusable files are retried at each poll, because a certificate can become valid.
 */
public final class TlsReloader implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(TlsReloader.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** What one poll did. */
    enum Outcome {
        UNCHANGED,
        WAITING,
        RELOADED,
        WARNED,
        STILL_UNUSABLE
    }

    private sealed interface Reading {
        record Content(PemFiles files) implements Reading {}

        record Unreadable(String reason) implements Reading {}
    }

    private final Tls tls;
    private final TlsSettings settings;
    private final Runnable onReload;
    private final PeriodicTask task = new PeriodicTask("tls-reload", INTERVAL, this::poll);
    private @Nullable Reading previous;
    private boolean warned;
    private volatile String failure = "";

    public TlsReloader(Tls tls, TlsSettings settings, Runnable onReload) {
        this.tls = tls;
        this.settings = settings;
        this.onReload = onReload;
    }

    public void start() {
        if (hasFiles()) task.start();
    }

    public boolean hasFiles() {
        return settings.certificate() != null || settings.authority() != null;
    }

    /** Returns why the files on disk are refused, or an empty string. */
    public String failure() {
        return failure;
    }

    synchronized Outcome poll() {
        Reading reading = read();
        boolean stable = reading.equals(previous);
        previous = reading;
        if (reading.equals(new Reading.Content(tls.current().files))) {
            failure = "";
            return Outcome.UNCHANGED;
        }
        if (!stable) {
            warned = false;
            return Outcome.WAITING;
        }
        return switch (reading) {
            case Reading.Content(PemFiles files) -> install(files);
            case Reading.Unreadable(String reason) -> warnOnce(reason);
        };
    }

    private Reading read() {
        try {
            return new Reading.Content(PemFiles.read(settings));
        } catch (IllegalArgumentException unreadable) {
            return new Reading.Unreadable(String.valueOf(unreadable.getMessage()));
        }
    }

    private Outcome install(PemFiles files) {
        try {
            tls.install(files);
        } catch (IllegalArgumentException unusable) {
            return warnOnce(String.valueOf(unusable.getMessage()));
        }
        failure = "";
        log.atInfo()
                .addKeyValue(
                        "certificate_expiry", tls.expiry().map(Object::toString).orElse("none"))
                .log("TLS files reloaded");
        onReload.run();
        return Outcome.RELOADED;
    }

    private Outcome warnOnce(String reason) {
        failure = reason;
        if (warned) return Outcome.STILL_UNUSABLE;
        warned = true;
        log.atWarn()
                .addKeyValue("reason", reason)
                .log("cannot reload the TLS files; the previous ones stay in use");
        return Outcome.WARNED;
    }

    @Override
    public void close() {
        task.close();
    }
}
