package io.lynse.shard.replication;

/** A 16-byte id that identifies one request to one shard group across all its retries. */
public record RequestKey(long high, long low) {

    @Override
    public String toString() {
        return "%016x%016x".formatted(high, low);
    }
}
