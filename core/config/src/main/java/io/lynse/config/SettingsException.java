package io.lynse.config;

/**
 * Thrown for an invalid setting. The message says where the setting came from and what is expected.
 */
public final class SettingsException extends RuntimeException {

    private final String message;

    public SettingsException(String message) {
        super(message, null, false, false);
        this.message = message;
    }

    @Override
    public String getMessage() {
        return message;
    }
}
