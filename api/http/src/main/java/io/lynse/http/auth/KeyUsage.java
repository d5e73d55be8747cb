package io.lynse.http.auth;

import static io.lynse.http.auth.KeyQuota.Kind.CONCURRENT_QUERIES;
import static io.lynse.http.auth.KeyQuota.Kind.INGEST_BYTES_PER_SECOND;
import static io.lynse.http.auth.KeyQuota.Kind.REQUESTS_PER_SECOND;

import io.lynse.http.error.HttpRejection;
import io.lynse.net.TokenBucket;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/** Counts the load of one key on this process, and enforces its quotas. Thread-safe. */
public final class KeyUsage {
    private static final int FREE_REQUESTS_PER_SECOND = 10;

    private final LongAdder requestsTotal = new LongAdder();
    private final LongAdder ingestBytesTotal = new LongAdder();
    private final AtomicLongArray refusals = new AtomicLongArray(KeyQuota.Kind.values().length);
    private final AtomicInteger activeQueries = new AtomicInteger();
    private final String keyName;
    private final TokenBucket requests;
    private final TokenBucket ingestBytes;
    private final TokenBucket freeRequests;
    private volatile KeyQuota latestQuota = KeyQuota.NONE;
    private volatile @Nullable Allowance allowance;

    KeyUsage(String keyName, LongSupplier nanoClock) {
        this.keyName = keyName;
        requests = new TokenBucket(Duration.ofSeconds(1), nanoClock);
        freeRequests = new TokenBucket(Duration.ofSeconds(1), nanoClock);
        ingestBytes = new TokenBucket(Duration.ofSeconds(1), nanoClock);
    }

    /**
     * Counts and charges a request. A refused request uses no quota. A key without quotas takes no
     * lock.
     *
     * @param ingests whether the request's body counts as ingest
     * @param bodyBytes the declared length of the body, or 0
     * @throws HttpRejection with status 429 if a quota is used up
     */
    void admit(KeyQuota quota, boolean ingests, long bodyBytes) {
        latestQuota = quota;
        requestsTotal.increment();
        if (!quota.limits().isEmpty()) charge(quota, ingests, bodyBytes);
        if (ingests) ingestBytesTotal.add(bodyBytes);
    }

    private synchronized void charge(KeyQuota quota, boolean ingests, long bodyBytes) {
        require(quota, REQUESTS_PER_SECOND, requests);
        if (ingests && quota.limits().containsKey(INGEST_BYTES_PER_SECOND)) {
            require(quota, INGEST_BYTES_PER_SECOND, ingestBytes);
            ingestBytes.take(bodyBytes);
        }
        requests.take(1);
    }

    /**
     * Returns whether a request to a load control route is within the allowance beside the quota.
     */
    synchronized boolean tryAdmitFree(KeyQuota quota) {
        latestQuota = quota;
        if (freeRequests.delay(1, FREE_REQUESTS_PER_SECOND, FREE_REQUESTS_PER_SECOND).isPositive())
            return false;
        freeRequests.take(1);
        return true;
    }

    /** Counts and charges the bytes of an admitted body that has no declared length. */
    void addIngestBytes(KeyQuota quota, long bytes) {
        ingestBytesTotal.add(bytes);
        if (!quota.limits().containsKey(INGEST_BYTES_PER_SECOND)) return;
        synchronized (this) {
            ingestBytes.take(bytes);
        }
    }

    /**
     * Counts a query until {@link #endQuery}.
     *
     * @throws HttpRejection with status 429 if the key is at its quota
     */
    public void beginQuery(KeyQuota quota) {
        long limit = quota.limit(CONCURRENT_QUERIES);
        if (activeQueries.getAndUpdate(now -> now < limit ? now + 1 : now) >= limit)
            throw refuse(quota, CONCURRENT_QUERIES, Duration.ofSeconds(1));
    }

    public void endQuery() {
        activeQueries.decrementAndGet();
    }

    /** Returns the quotas that applied to the key's latest request. */
    public KeyQuota latestQuota() {
        return latestQuota;
    }

    /** Records the scope and the quotas that a storage quota was last checked with. */
    public void setAllowance(Allowance latest) {
        allowance = latest;
        latestQuota = latest.quota();
    }

    /** Returns null if this process has checked no storage quota of the key. */
    public @Nullable Allowance allowance() {
        return allowance;
    }

    public void countRefusal(KeyQuota.Kind kind) {
        refusals.incrementAndGet(kind.ordinal());
    }

    /** Returns the number of requests, including the refused ones. */
    public long requests() {
        return requestsTotal.sum();
    }

    public long ingestBytes() {
        return ingestBytesTotal.sum();
    }

    public long activeQueries() {
        return activeQueries.get();
    }

    public long refusals(KeyQuota.Kind kind) {
        return refusals.get(kind.ordinal());
    }

    private void require(KeyQuota quota, KeyQuota.Kind kind, TokenBucket bucket) {
        long limit = quota.limit(kind);
        Duration delay = bucket.delay(1, limit, limit);
        if (delay.isPositive()) throw refuse(quota, kind, delay);
    }

    private HttpRejection refuse(KeyQuota quota, KeyQuota.Kind kind, Duration retryAfter) {
        countRefusal(kind);
        return quota.refusal(keyName, kind, retryAfter);
    }
}
