package io.lynse.model.request;

/**
 * The requests that a query has sent to the object store.
 *
 * @param gets the GET requests, including failed ones
 * @param bytes the downloaded bytes
 */
public record StoreReads(long gets, long bytes) {
    public static final StoreReads NONE = new StoreReads(0, 0);

    public boolean isEmpty() {
        return equals(NONE);
    }

    public StoreReads plus(StoreReads other) {
        return new StoreReads(gets + other.gets, bytes + other.bytes);
    }
}
