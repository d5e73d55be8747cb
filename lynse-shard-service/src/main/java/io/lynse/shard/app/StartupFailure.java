package io.lynse.shard.app;

import io.lynse.storage.directory.EngineOpenException;
import org.springframework.boot.web.server.PortInUseException;

/** Thrown when a node cannot start. The message is one line that names the port, file or flag, and the remedy. */
final class StartupFailure extends RuntimeException {

    StartupFailure(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns the one-line message to show for a startup failure. */
    static String explain(Throwable failed) {
        Throwable deepest = failed;
        for (Throwable cause = failed; cause != null; cause = cause.getCause()) {
            if (cause instanceof StartupFailure || cause instanceof EngineOpenException) return String.valueOf(cause.getMessage());
            if (cause instanceof PortInUseException taken) {
                return "port " + taken.getPort() + " (HTTP) is in use; stop the process that uses it, or choose another port with --port";
            }
            deepest = cause;
        }
        return deepest.getMessage() == null ? deepest.toString() : deepest.getMessage();
    }
}
