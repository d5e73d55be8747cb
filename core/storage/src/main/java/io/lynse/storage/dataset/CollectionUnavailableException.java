package io.lynse.storage.dataset;

/**
 * Thrown when this node cannot serve a collection because its files cannot be read or written.
 * Other collections are unaffected.
 */
public final class CollectionUnavailableException extends RuntimeException {

    public CollectionUnavailableException(String reason, Throwable cause) {
        super(reason, cause);
    }
}
