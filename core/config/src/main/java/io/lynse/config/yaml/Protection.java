package io.lynse.config.yaml;

import io.lynse.config.SettingsException;

/**
 * A protection that a configuration can ask for. Flags can still provide it, so the node verifies
 * it after it has merged all sources.
 */
public enum Protection {
    AUTHENTICATION(
            "the node would start without authentication; set api_key or LYNSE_API_KEY, or remove"
                    + " the setting to accept every caller"),
    NODE_AUTHENTICATION(
            "the cluster port would have no authentication; set shard_api_key or"
                    + " LYNSE_SHARD_API_KEY, or remove the setting to accept every caller"),
    TLS(
            "the node would start without TLS; set tls_certificate and tls_private_key, or remove"
                    + " the setting to use plaintext");

    private final String consequenceAndFix;

    Protection(String consequenceAndFix) {
        this.consequenceAndFix = consequenceAndFix;
    }

    /**
     * A setting that asks for a protection.
     *
     * @param cause the place of the setting and what it says, without a secret
     */
    public record Request(Protection protection, String cause) {

        /** Returns the error for a node that lacks the protection. */
        public SettingsException unmet() {
            return new SettingsException(cause + ", so " + protection.consequenceAndFix);
        }
    }
}
