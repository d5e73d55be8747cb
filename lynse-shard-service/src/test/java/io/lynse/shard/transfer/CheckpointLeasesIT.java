package io.lynse.shard.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.NodeId;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Tests checkpoint leases on a real engine with a fake clock. */
class CheckpointLeasesIT {

    private static final CatchUpSettings SETTINGS =
            new CatchUpSettings(1 << 30, Duration.ofMinutes(2), 2);
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");

    @TempDir Path temporary;

    private final AtomicLong now = new AtomicLong();
    private FilledEngine filled;
    private CheckpointLeases leases;

    @BeforeEach
    void open() {
        filled = new FilledEngine(temporary);
        leases = new CheckpointLeases(filled.engine.storage()::leaseCheckpoint, SETTINGS, now::get);
    }

    @AfterEach
    void close() {
        leases.close();
        filled.close();
    }

    @Test
    void returningReceiverGetsItsExistingLease() {
        CheckpointLeases.Lease first = leases.acquire(A, false);
        filled.write(0, 1);
        assertThat(leases.acquire(A, false)).isSameAs(first);
        assertThat(leases.acquire(B, false).checkpoint().lsn())
                .isGreaterThan(first.checkpoint().lsn());
        CheckpointLeases.Lease another = leases.acquire(A, true);
        assertThat(another.checkpoint().lsn()).isGreaterThan(first.checkpoint().lsn());
        assertThat(first.checkpoint().hasEnded()).isTrue();
        assertThatThrownBy(() -> leases.renew(first.id()))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        e -> assertThat(e.error()).isInstanceOf(LynseError.NotFound.class));
    }

    @Test
    void unusedLeaseExpires() {
        CheckpointLeases.Lease busy = leases.acquire(A, false);
        CheckpointLeases.Lease idle = leases.acquire(B, false);
        now.addAndGet(Duration.ofMinutes(1).toNanos());
        leases.renew(busy.id());
        now.addAndGet(Duration.ofMinutes(1).toNanos() + 1);
        leases.expireLeases();
        assertThat(busy.checkpoint().hasEnded()).isFalse();
        assertThat(idle.checkpoint().hasEnded()).isTrue();
        assertThat(leases.count()).isEqualTo(1);
    }

    @Test
    void rejectsReceiversBeyondTheLimit() {
        CheckpointLeases.Lease lease = leases.acquire(A, false);
        leases.acquire(B, false);
        assertThatThrownBy(() -> leases.acquire(new NodeId("c"), false))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        e -> assertThat(e.error()).isInstanceOf(LynseError.Overloaded.class));
        leases.release(lease.id());
        assertThat(leases.acquire(new NodeId("c"), false)).isNotNull();
    }

    @Test
    void revokedCheckpointIsReplaced() {
        CheckpointLeases.Lease lease = leases.acquire(A, false);
        lease.checkpoint().close();
        assertThat(leases.acquire(A, false)).isNotSameAs(lease);
        assertThat(leases.count()).isEqualTo(1);
    }
}
