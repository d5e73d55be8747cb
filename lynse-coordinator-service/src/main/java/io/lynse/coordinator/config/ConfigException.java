package io.lynse.coordinator.config;

/**
 * A configuration or state problem that prevents startup. The operator sees only the message, so it
 * must name the file, the location and the expected value.
 */
public sealed class ConfigException extends RuntimeException permits MetadataRollbackException {

    private final String message;

    public ConfigException(String message) {
        super(message, null, false, false);
        this.message = message;
    }

    @Override
    public String getMessage() {
        return message;
    }
}
