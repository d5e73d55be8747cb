package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerClient;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.model.request.Deadline;
import io.lynse.net.ExponentialBackoff;
import io.lynse.net.Retries;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Accesses the metadata in the owners' Raft group. One thread follows the log of any owner, and
 * another keeps the cache file up to date. Proposals and confirmed reads go to any owner that
 * responds.
 */
public final class RaftMetadataAuthority implements MetadataAuthority {

    private static final Logger log = LoggerFactory.getLogger(RaftMetadataAuthority.class);
    private static final Duration WATCH_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration WATCH_IDLE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration BACKOFF_MAX = Duration.ofMillis(100);

    /**
     * The backoff after all owners have failed. It starts small because an election is short and
     * may be delaying a promotion.
     */
    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofMillis(20), BACKOFF_MAX);

    /**
     * After each cache write, sleep this many times its duration, so that writing takes at most a
     * fifth of the time.
     */
    private static final int CACHE_THROTTLE_FACTOR = 4;

    /**
     * The pause between cache writes, unless the layout changes. A write encodes every collection,
     * so the pause grows with their number.
     */
    private static final Duration CACHE_PAUSE_PER_COLLECTION = Duration.ofMillis(2);

    /** A recovery refuses a cache that lacks a collection, so the cache must not lag for long. */
    private static final Duration CACHE_PAUSE_MAX = Duration.ofSeconds(2);

    /**
     * How long a proposal waits for the watch to deliver its change before it reads the image
     * instead.
     */
    private static final Duration WATCH_LAG_MAX = Duration.ofSeconds(1);

    /** The timeout of one call to one owner, which leaves time to try another. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);

    /** How long a request waits for a quorum before it fails. */
    private static final Duration QUORUM_WAIT = Duration.ofMillis(2500);

    /**
     * How long a request waits if all owners are running. After a process pause, even a sole owner
     * steps down, and its next election can start later than {@link #QUORUM_WAIT}.
     */
    private static final Duration ELECTION_WAIT = Duration.ofSeconds(10);

    private final Set<NodeAddress> nodes;
    private final Function<NodeAddress, OwnerClient> clients;
    private final StateFile cache;
    private final byte[] proposer;
    private final AtomicLong proposals = new AtomicLong();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    // Not signalled by lease renewals and announcements, which occur several times per second.
    private final Condition epochRaised = lock.newCondition();
    private final Condition layoutChanged = lock.newCondition();
    private final QuorumMonitor owners;
    private final RollbackDetector rollback;
    private volatile ImageFollower followed;
    // Meta epoch of the cached image; -1 until this process has written one.
    private volatile long cachedEpoch = -1;
    private volatile boolean closed;
    private final List<Thread> threads;

    /**
     * Starts following the owners.
     *
     * @param known the known owners
     * @param nodes the nodes to search, along with all members in the image, if no known owner
     *     responds
     * @param first the initial image
     * @param proposer 16 random bytes that identify this process
     * @param cache the cache file, which is closed with this object
     */
    RaftMetadataAuthority(
            List<NodeAddress> known,
            Collection<NodeAddress> nodes,
            ImageFollower first,
            byte[] proposer,
            Function<NodeAddress, OwnerClient> clients,
            StateFile cache) {
        this.nodes = Set.copyOf(nodes);
        this.clients = clients;
        this.cache = cache;
        this.proposer = proposer;
        this.followed = first;
        this.rollback = new RollbackDetector(cache.path());
        try {
            cache.write(first.image());
            cachedEpoch = first.image().metaEpoch();
        } catch (UncheckedIOException failed) {
            logCacheFailure(failed);
        }
        this.owners = new QuorumMonitor(first.image().clusterId(), known, this::nodes, clients);
        this.threads =
                List.of(
                        // The lease depends on the watch, which must not wait behind requests.
                        Thread.ofPlatform().daemon().name("metadata-watch").start(this::follow),
                        Thread.ofVirtual().name("metadata-cache").start(this::runCacheWriter));
    }

    /**
     * Returns all nodes that could be owners. That includes members and hosts added since startup,
     * and the configuration may list none.
     */
    private Set<NodeAddress> nodes() {
        return OwnerCandidates.withAllHosts(image(), nodes);
    }

    @Override
    public ClusterImage image() {
        return followed.image();
    }

    @Override
    public ClusterImage awaitNewer(ClusterImage known, Deadline deadline) {
        return await(epochRaised, now -> now.image().metaEpoch() > known.metaEpoch(), deadline)
                .image();
    }

    @Override
    public ClusterImage awaitLayoutChange(ClusterImage known, Deadline deadline) {
        return await(layoutChanged, now -> !now.image().hasSameLayout(known), deadline).image();
    }

    @Override
    @SuppressWarnings(
            "ReferenceEquality") // comparing large images is costly, and every change creates a new
    // instance
    public ClusterImage awaitChange(ClusterImage known, Deadline deadline) {
        return await(changed, now -> now.image() != known, deadline).image();
    }

    private interface ImageCondition {
        boolean test(ImageFollower now);
    }

    private ImageFollower await(Condition signal, ImageCondition condition, Deadline deadline) {
        lock.lock();
        try {
            while (!condition.test(followed)) {
                if (signal.awaitNanos(deadline.remainingNanos()) <= 0) break;
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
        return followed;
    }

    @Override
    public ClusterImage confirmedImage(Deadline deadline) {
        Confirmed confirmed =
                callAnyOwner(
                        deadline,
                        (owner, within) -> {
                            ImageFollower known = followed;
                            ClusterImage before = known.image();
                            OwnerClient.ReadResult held =
                                    owner.readSince(known.last(), before, within);
                            requireSameCluster(before, held.image());
                            return new Confirmed(
                                    before,
                                    held.position(),
                                    held.entryId(),
                                    Objects.requireNonNull(
                                            held.image(),
                                            "an owner of a formed cluster has its image"));
                        });
        rollback.check(confirmed.before(), confirmed.image());
        return advance(now ->
                        now.advanceTo(confirmed.position(), confirmed.entryId(), confirmed.image()))
                .image();
    }

    /** A wiped seed at a voter's address may have formed a second cluster. */
    private static void requireSameCluster(ClusterImage own, @Nullable ClusterImage read) {
        if (read == null || read.clusterId().equals(own.clusterId())) return;
        throw new LynseException(
                new LynseError.Unavailable(
                        "an owner stores the metadata of another cluster, " + read.clusterId(),
                        BACKOFF_MAX));
    }

    /**
     * The result of a confirmed read.
     *
     * @param before the local image when the read started
     */
    private record Confirmed(
            ClusterImage before, long position, long entryId, ClusterImage image) {}

    @Override
    public Accepted propose(Command command, Deadline deadline) {
        rollback.throwIfDetected();
        var id = new OwnerClient.ProposalId(proposer, proposals.incrementAndGet());
        OwnerClient.ProposalResult committed =
                callAnyOwner(
                        deadline,
                        (owner, within) -> owner.propose(image().clusterId(), id, command, within));
        ImageFollower now =
                await(
                        changed,
                        image -> image.position() >= committed.position(),
                        deadline.atMost(WATCH_LAG_MAX));
        // The caller must get an image that includes its change.
        return new Accepted(
                committed.records(),
                now.position() >= committed.position()
                        ? now.image()
                        : confirmedAfter(committed, deadline));
    }

    private ClusterImage confirmedAfter(OwnerClient.ProposalResult committed, Deadline deadline) {
        try {
            return confirmedImage(deadline);
        } catch (LynseException unavailable) {
            throw new LynseException(
                    new LynseError.OutcomeUnknown(
                            "change "
                                    + committed.position()
                                    + " of the cluster metadata was committed, but cannot be read"
                                    + " back: "
                                    + unavailable.error().message()),
                    unavailable);
        }
    }

    private interface Attempt<T> {
        T call(OwnerClient owner, Deadline within);
    }

    /**
     * Tries each owner until one responds. A rejection counts as a response.
     *
     * <p>Nothing is sent while there is no quorum. A Raft leader without followers would keep the
     * command in its log, with an unknown outcome.
     */
    private <T> T callAnyOwner(Deadline deadline, Attempt<T> attempt) {
        Deadline quorumWait = Deadline.after(QUORUM_WAIT);
        Deadline electionWait = Deadline.after(ELECTION_WAIT);
        Duration backoff = BACKOFF.min();
        boolean unknown = false;
        LynseError last = null;
        while (true) {
            for (NodeAddress owner :
                    owners.health().hasQuorum()
                            ? owners.health().withDataInCallOrder()
                            : List.<NodeAddress>of()) {
                try {
                    return attempt.call(
                            clients.apply(owner), attemptDeadline(deadline, quorumWait));
                } catch (LynseException failed) {
                    switch (failed.error()) {
                        case LynseError.Unavailable _,
                                LynseError.Overloaded _,
                                LynseError.DeadlineExceeded _ -> {}
                        case LynseError.OutcomeUnknown _ -> unknown = true;
                        default -> throw failed;
                    }
                    last = failed.error();
                }
                owners.pollNow();
                if (shouldGiveUp(deadline, quorumWait, electionWait)) break;
            }
            if (shouldGiveUp(deadline, quorumWait, electionWait)) {
                throw noQuorumException(last, unknown);
            }
            Retries.backOff(last instanceof LynseError.Overloaded ? BACKOFF_MAX : backoff);
            backoff = BACKOFF.next(backoff);
        }
    }

    /**
     * Returns the deadline of one attempt. It ends with the quorum wait at the latest, so that the
     * quorum can be checked on time.
     */
    private static Deadline attemptDeadline(Deadline deadline, Deadline quorumWait) {
        Deadline attempt = deadline.atMost(ATTEMPT_TIMEOUT);
        return quorumWait.passed()
                ? attempt
                : attempt.atMost(Duration.ofNanos(quorumWait.remainingNanos()));
    }

    private boolean shouldGiveUp(Deadline deadline, Deadline quorumWait, Deadline electionWait) {
        QuorumHealth health = owners.health();
        Deadline wait = health.isElecting() ? electionWait : quorumWait;
        return closed
                || deadline.passed()
                || (wait.passed() && !health.hasQuorum())
                || Thread.currentThread().isInterrupted();
    }

    private LynseException noQuorumException(@Nullable LynseError last, boolean unknown) {
        String reason =
                owners.health().noQuorumMessage()
                        + (last == null ? "" : " (last error: " + last.message() + ")");
        return new LynseException(
                unknown
                        ? new LynseError.OutcomeUnknown(reason)
                        : new LynseError.Unavailable(reason, Duration.ofSeconds(1)));
    }

    private void follow() {
        while (!closed) {
            for (NodeAddress owner : owners.health().inCallOrder()) {
                if (closed) return;
                try {
                    watch(owner);
                } catch (LynseException failed) {
                    if (closed || rollback.reason() != null || !owner.equals(owners.followed())) {
                        continue;
                    }
                    log.atInfo()
                            .addKeyValue("owner", owner)
                            .addKeyValue("reason", failed.error().message())
                            .log("metadata watch failed; switching to another owner");
                } catch (RuntimeException failed) {
                    // This thread must survive, or the image would silently stay stale forever.
                    log.atError()
                            .addKeyValue("owner", owner)
                            .setCause(failed)
                            .log("cannot apply an update from a metadata owner");
                }
            }
            owners.setFollowed(null);
            advance(ImageFollower::detached);
            if (owners.health().hasQuorum()) checkForRollback();
            Retries.backOff(BACKOFF_MAX);
        }
    }

    /**
     * Checks for a rollback when the owners have a quorum but none can continue the local image. A
     * lagging owner catches up soon, unless all owners have lost the changes.
     */
    private void checkForRollback() {
        try {
            confirmedImage(Deadline.after(ATTEMPT_TIMEOUT));
        } catch (LynseException failed) {
            if (rollback.reason() != null) sleepNanos(WATCH_IDLE_TIMEOUT.toNanos());
        }
    }

    /**
     * Watches one owner until the watch fails. If a confirmed read gets ahead of the watch, the
     * watch restarts at the new position, without a full image.
     */
    private void watch(NodeAddress owner) {
        boolean overtaken = true;
        while (overtaken && !closed) {
            overtaken = false;
            ImageFollower from = followed;
            try {
                clients.apply(owner)
                        .watch(
                                from.image(),
                                from.position(),
                                from.last(),
                                Deadline.after(WATCH_TIMEOUT),
                                WATCH_IDLE_TIMEOUT,
                                update -> {
                                    owners.setFollowed(owner);
                                    ImageFollower next =
                                            advance(now ->
                                                    now.apply(update)
                                                            .orElseThrow(() ->
                                                                    now.partlyIncludes(update)
                                                                            ? new Overtaken()
                                                                            : discontinuity()));
                                    if (next.position() > 0) rollback.clear();
                                });
            } catch (Overtaken _) {
                overtaken = true;
            }
        }
    }

    private static final class Overtaken extends RuntimeException {
        Overtaken() {
            super("a confirmed read advanced the image past the watch", null, false, false);
        }
    }

    /** Returns the error for an owner that lags behind the local image or has skipped changes. */
    private static LynseException discontinuity() {
        return new LynseException(
                new LynseError.Unavailable(
                        "the owner's update does not continue the local image", BACKOFF_MAX));
    }

    private ImageFollower advance(UnaryOperator<ImageFollower> step) {
        lock.lock();
        try {
            ImageFollower next = step.apply(followed);
            if (next != followed) {
                if (next.image().metaEpoch() > image().metaEpoch()) epochRaised.signalAll();
                if (!next.image().hasSameLayout(image())) layoutChanged.signalAll();
                followed = next;
                changed.signalAll();
            }
            return next;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Writes the cache file, with throttling. A large image is slow to write, and every id
     * reservation creates a new image.
     */
    private void runCacheWriter() {
        while (!closed) {
            await(
                    epochRaised,
                    now -> now.image().metaEpoch() > cachedEpoch,
                    Deadline.after(WATCH_TIMEOUT));
            ClusterImage written = image();
            if (written.metaEpoch() <= cachedEpoch) continue;
            long start = System.nanoTime();
            writeCache();
            sleepNanos((System.nanoTime() - start) * CACHE_THROTTLE_FACTOR);
            Duration pause = CACHE_PAUSE_PER_COLLECTION.multipliedBy(written.collections().size());
            if (!closed && cachedEpoch >= written.metaEpoch())
                awaitLayoutChange(written, Deadline.after(pause).atMost(CACHE_PAUSE_MAX));
        }
    }

    private void sleepNanos(long nanos) {
        try {
            if (!closed) TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void writeCache() {
        ClusterImage image = image();
        if (image.metaEpoch() <= cachedEpoch) return;
        try {
            cache.write(image);
            cachedEpoch = image.metaEpoch();
        } catch (UncheckedIOException failed) {
            if (!closed) logCacheFailure(failed);
            Retries.backOff(BACKOFF_MAX);
        }
    }

    /** A failed write is not fatal: a restart begins with an older image and catches up. */
    private void logCacheFailure(UncheckedIOException failed) {
        log.atError()
                .addKeyValue("path", cache.path())
                .setCause(failed)
                .log("failed to write the metadata cache");
    }

    @Override
    public List<String> owners() {
        return owners.health().addresses().stream().map(NodeAddress::uri).toList();
    }

    @Override
    public QuorumHealth quorumHealth() {
        return owners.health().withRollback(rollback.reason());
    }

    @Override
    public void close() {
        closed = true;
        owners.close();
        threads.forEach(Thread::interrupt);
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        writeCache();
        cache.close();
    }
}
