package io.lynse.http.auth;

import static io.lynse.http.auth.KeyQuota.Kind.INGEST_BYTES_PER_SECOND;
import static io.lynse.http.auth.KeyQuota.Kind.REQUESTS_PER_SECOND;

import java.time.Duration;
import java.util.function.LongSupplier;

/** The recent requests and ingested bytes of one key on this process. Thread-safe. */
final class KeyUsage {
    private final String keyName;
    private final LongSupplier nanoClock;
    private final TokenBucket requests;
    private final TokenBucket ingestBytes;

    KeyUsage(String keyName, LongSupplier nanoClock) {
        this.keyName = keyName;
        this.nanoClock = nanoClock;
        requests = new TokenBucket(nanoClock.getAsLong());
        ingestBytes = new TokenBucket(nanoClock.getAsLong());
    }

    /**
     * Charges a request. A refused request costs nothing.
     *
     * @param ingests whether the request's body counts as ingest
     * @param bodyBytes the declared length of the body, or 0
     * @throws io.lynse.http.error.HttpRejection with status 429 if a quota is used up
     */
    synchronized void admit(KeyQuota quota, boolean ingests, long bodyBytes) {
        require(quota, REQUESTS_PER_SECOND, requests);
        if (ingests) {
            require(quota, INGEST_BYTES_PER_SECOND, ingestBytes);
            ingestBytes.take(bodyBytes);
        }
        requests.take(1);
    }

    /** Charges the bytes of an admitted body beyond its declared length. */
    synchronized void addIngestBytes(long bytes) {
        ingestBytes.take(bytes);
    }

    private void require(KeyQuota quota, KeyQuota.Kind kind, TokenBucket bucket) {
        Duration delay = bucket.delay(quota.limit(kind), nanoClock.getAsLong());
        if (delay.isPositive()) throw quota.refusal(keyName, kind, delay);
    }
}
