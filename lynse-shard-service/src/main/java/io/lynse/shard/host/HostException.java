package io.lynse.shard.host;

/**
 * Thrown when a host cannot start, or is given the metadata of another cluster. The message is one
 * line that names the port, file or setting, and the remedy.
 */
public final class HostException extends RuntimeException {

    HostException(String message) {
        super(message);
    }

    HostException(String message, Throwable cause) {
        super(message, cause);
    }
}
