package io.lynse.coordinator.routing;

import io.lynse.coordinator.routing.MemberChoice.Candidate;
import io.lynse.coordinator.routing.ReadKind.Workload;
import io.lynse.metadata.MemberImage;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** What this coordinator's own reads have shown about one member. Thread-safe. */
final class MemberLoad {

    /** After this time, a slow or failing member gets a read again. */
    private static final long MEMORY_NANOS = Duration.ofSeconds(1).toNanos();

    private final AtomicInteger calls = new AtomicInteger();
    private final List<RecentLatencies> latencies =
            Stream.of(Workload.values()).map(_ -> new RecentLatencies()).toList();
    private volatile long failingUntilNanos;

    MemberLoad(long nowNanos) {
        failingUntilNanos = nowNanos;
    }

    void onCallStarted() {
        calls.incrementAndGet();
    }

    void onCallEnded() {
        calls.decrementAndGet();
    }

    void onFailure(long nowNanos) {
        failingUntilNanos = nowNanos + MEMORY_NANOS;
    }

    @SuppressWarnings("EnumOrdinal") // indexes a list of all constants
    RecentLatencies latencies(Workload workload) {
        return latencies.get(workload.ordinal());
    }

    Candidate candidate(
            MemberImage member, boolean ready, boolean local, Workload workload, long nowNanos) {
        RecentLatencies.Summary recent = latencies(workload).summary();
        return new Candidate(
                member,
                ready,
                local,
                calls.get(),
                recent.latencyNanos(),
                recent.latencyNanos() > 0 && nowNanos - recent.atNanos() < MEMORY_NANOS,
                failingUntilNanos - nowNanos > 0);
    }
}
