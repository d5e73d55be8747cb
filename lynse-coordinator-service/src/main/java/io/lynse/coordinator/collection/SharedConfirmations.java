package io.lynse.coordinator.collection;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * Lets concurrent requests share one linearizable read of the metadata. A caller only uses a read
 * that started after its call, so the result includes every change that was acknowledged before the
 * call. Thread-safe.
 */
final class SharedConfirmations {

    private final Function<Deadline, ClusterImage> read;
    private final ReentrantLock lock = new ReentrantLock(true);
    private final AtomicLong started = new AtomicLong();

    // The outcome of the last finished read.
    @GuardedBy("lock")
    private long finished;

    @GuardedBy("lock")
    private @Nullable ClusterImage image;

    @GuardedBy("lock")
    private @Nullable LynseException failure;

    SharedConfirmations(Function<Deadline, ClusterImage> read) {
        this.read = read;
    }

    /** The lock is fair, so a caller waits only for reads whose deadlines precede its own. */
    ClusterImage confirmedImage(Deadline deadline) {
        long startedBefore = started.get();
        lock.lock();
        try {
            if (finished <= startedBefore) {
                long number = started.incrementAndGet();
                try {
                    image = read.apply(deadline);
                    failure = null;
                } catch (LynseException failed) {
                    failure = failed;
                }
                finished = number;
            }
            if (failure != null) throw new LynseException(failure.error(), failure);
            return Objects.requireNonNull(image);
        } finally {
            lock.unlock();
        }
    }
}
