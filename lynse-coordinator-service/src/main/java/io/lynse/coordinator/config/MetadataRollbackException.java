package io.lynse.coordinator.config;

/** Prevents startup because the owners' metadata is older than the coordinator's cache. */
public final class MetadataRollbackException extends ConfigException {

    public MetadataRollbackException(String message) {
        super(message);
    }
}
