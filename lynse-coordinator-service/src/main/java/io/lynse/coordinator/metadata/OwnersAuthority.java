package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.OwnerClient;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Deadline;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accesses the metadata in the owners' Raft group. One thread follows the log of any owner, and another keeps the cache file up to date. Proposals and confirmed reads go to any owner that responds. */
public final class OwnersAuthority implements MetadataAuthority {

    private static final Logger log = LoggerFactory.getLogger(OwnersAuthority.class);
    private static final Duration WATCH = Duration.ofMinutes(10);
    private static final Duration SILENCE = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** The first backoff after all owners have failed. It doubles up to {@link #PAUSE}. It starts small because an election is short and may be delaying a promotion. */
    private static final Duration ELECTION = Duration.ofMillis(20);

    /** After each cache write, sleep this many times its duration, so that writing takes at most a fifth of the time. */
    private static final int CACHE_REST = 4;

    /** How long a proposal waits for the watch to deliver its change before it reads the image instead. */
    private static final Duration LAG = Duration.ofSeconds(1);

    /** The timeout of one call to one owner, which leaves time to try another. */
    private static final Duration ATTEMPT = Duration.ofSeconds(2);

    /** How long a request waits for a quorum before it fails. */
    private static final Duration PATIENCE = Duration.ofMillis(2500);

    private final Set<NodeAddress> nodes;
    private final Function<NodeAddress, OwnerClient> clients;
    private final StateFile cache;
    private final byte[] proposer;
    private final AtomicLong proposals = new AtomicLong();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final OwnersWatch owners;
    private final Rollback rollback;
    private volatile FollowedImage followed;
    private volatile long cachedEpoch = -1; // meta epoch of the cached image; -1 until this process has written one
    private volatile boolean closed;
    private final List<Thread> threads;

    /**
     * Starts following the owners.
     *
     * @param known the known owners
     * @param nodes the nodes to search, along with all members in the image, if no known owner responds
     * @param first the initial image
     * @param proposer 16 random bytes that identify this process
     * @param cache the cache file, which is closed with this object
     */
    OwnersAuthority(
            List<NodeAddress> known, Collection<NodeAddress> nodes, FollowedImage first, byte[] proposer, Function<NodeAddress, OwnerClient> clients,
            StateFile cache) {
        this.nodes = Set.copyOf(nodes);
        this.clients = clients;
        this.cache = cache;
        this.proposer = proposer;
        this.followed = first;
        this.rollback = new Rollback(cache.path());
        try {
            cache.write(first.image());
            cachedEpoch = first.image().metaEpoch();
        } catch (UncheckedIOException failed) {
            tellOfCache(failed);
        }
        this.owners = new OwnersWatch(first.image().clusterId(), known, this::nodes, clients);
        this.threads = List.of(Thread.ofVirtual().name("metadata-watch").start(this::follow), Thread.ofVirtual().name("metadata-cache").start(this::keepCache));
    }

    /** Returns all nodes that could be owners. That includes members added since startup, and the configuration may list none. */
    private Set<NodeAddress> nodes() {
        var all = new LinkedHashSet<>(nodes);
        for (ShardGroupImage group : image().groups().values()) {
            for (MemberImage member : group.members()) all.add(NodeAddress.parse(member.uri()));
        }
        return all;
    }

    @Override
    public ClusterImage image() {
        return followed.image();
    }

    @Override
    public ClusterImage newerThan(ClusterImage known, Deadline deadline) {
        return await(now -> now.image().metaEpoch() > known.metaEpoch(), deadline).image();
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // comparing large images is costly, and every change creates a new instance
    public ClusterImage otherThan(ClusterImage known, Deadline deadline) {
        return await(now -> now.image() != known, deadline).image();
    }

    private interface Wanted {
        boolean by(FollowedImage now);
    }

    private FollowedImage await(Wanted wanted, Deadline deadline) {
        lock.lock();
        try {
            while (!wanted.by(followed)) {
                if (changed.awaitNanos(deadline.remainingNanos()) <= 0) break;
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
        return followed;
    }

    @Override
    public ClusterImage confirmed(Deadline deadline) {
        Confirmed confirmed = attempts(deadline, (owner, within) -> {
            ClusterImage before = image();
            OwnerClient.Held held = owner.read(within);
            return new Confirmed(before, held.position(), Objects.requireNonNull(held.image(), "an owner of a formed cluster has its image"));
        });
        rollback.check(confirmed.before(), confirmed.image());
        return advance(now -> now.newer(confirmed.position(), confirmed.image())).image();
    }

    /**
     * The result of a confirmed read.
     *
     * @param before the local image when the read started
     */
    private record Confirmed(ClusterImage before, long position, ClusterImage image) {}

    @Override
    public Accepted propose(Command command, Deadline deadline) {
        rollback.refuse();
        var id = new OwnerClient.ProposalId(proposer, proposals.incrementAndGet());
        OwnerClient.Decided decided = attempts(deadline, (owner, within) -> owner.propose(id, command, within));
        FollowedImage now = await(image -> image.position() >= decided.position(), deadline.atMost(LAG));
        // The caller must get an image that includes its change.
        return new Accepted(decided.records(), now.position() >= decided.position() ? now.image() : confirmedAfter(decided, deadline));
    }

    private ClusterImage confirmedAfter(OwnerClient.Decided decided, Deadline deadline) {
        try {
            return confirmed(deadline);
        } catch (LynseException untold) {
            throw new LynseException(new LynseError.OutcomeUnknown("change " + decided.position() + " of the cluster metadata was committed, but cannot be read back: "
                    + untold.error().message()), untold);
        }
    }

    private interface Attempt<T> {
        T at(OwnerClient owner, Deadline within);
    }

    /**
     * Tries each owner until one responds. A rejection counts as a response.
     *
     * <p>Nothing is sent while there is no quorum. A Raft leader without followers would keep the command in its log, with an unknown outcome.
     */
    private <T> T attempts(Deadline deadline, Attempt<T> attempt) {
        Deadline patience = Deadline.after(PATIENCE);
        Duration pause = ELECTION;
        boolean unknown = false;
        LynseError last = null;
        while (true) {
            for (NodeAddress owner : owners.health().decides() ? owners.health().inOrder() : List.<NodeAddress>of()) {
                try {
                    return attempt.at(clients.apply(owner), within(deadline, patience));
                } catch (LynseException failed) {
                    switch (failed.error()) {
                        case LynseError.Unavailable _, LynseError.Overloaded _, LynseError.DeadlineExceeded _ -> {}
                        case LynseError.OutcomeUnknown _ -> unknown = true;
                        default -> throw failed;
                    }
                    last = failed.error();
                }
                owners.suspect();
                if (isOver(deadline, patience)) break;
            }
            if (isOver(deadline, patience)) throw undecided(last, unknown);
            pause(last instanceof LynseError.Overloaded ? PAUSE : pause);
            pause = pause.compareTo(PAUSE.dividedBy(2)) > 0 ? PAUSE : pause.multipliedBy(2);
        }
    }

    /** Returns the deadline of one attempt. It ends with the quorum wait at the latest, so that the quorum can be checked on time. */
    private static Deadline within(Deadline deadline, Deadline patience) {
        Deadline attempt = deadline.atMost(ATTEMPT);
        return patience.passed() ? attempt : attempt.atMost(Duration.ofNanos(patience.remainingNanos()));
    }

    private boolean isOver(Deadline deadline, Deadline patience) {
        return closed || deadline.passed() || patience.passed() && !owners.health().decides() || Thread.currentThread().isInterrupted();
    }

    private LynseException undecided(@Nullable LynseError last, boolean unknown) {
        String reason = owners.health().undecided() + (last == null ? "" : " (last error: " + last.message() + ")");
        return new LynseException(unknown ? new LynseError.OutcomeUnknown(reason) : new LynseError.Unavailable(reason, Duration.ofSeconds(1)));
    }

    private void follow() {
        while (!closed) {
            for (NodeAddress owner : owners.health().inOrder()) {
                if (closed) return;
                try {
                    hear(owner);
                } catch (LynseException failed) {
                    if (closed || rollback.found() != null || !owner.equals(owners.followed())) continue;
                    log.atInfo().addKeyValue("owner", owner).addKeyValue("reason", failed.error().message()).log("metadata watch failed; switching to another owner");
                } catch (RuntimeException failed) {
                    // This thread must survive, or the image would silently stay stale forever.
                    log.atError().addKeyValue("owner", owner).setCause(failed).log("cannot apply an update from a metadata owner");
                }
            }
            owners.follows(null);
            // The next owners may have a new log with unrelated positions, so request a full image.
            advance(now -> new FollowedImage(0, now.image()));
            if (owners.health().decides()) askWhy();
            pause(PAUSE);
        }
    }

    /** Checks for a rollback when the owners have a quorum but none can continue the local image. A lagging owner catches up soon, unless all owners have lost the changes. */
    private void askWhy() {
        try {
            confirmed(Deadline.after(ATTEMPT));
        } catch (LynseException told) {
            if (rollback.found() != null) rest(SILENCE.toNanos());
        }
    }

    /** Watches one owner until the watch fails. If a confirmed read gets ahead of the watch, the watch restarts at the new position, without a full image. */
    private void hear(NodeAddress owner) {
        boolean overtaken = true;
        while (overtaken && !closed) {
            overtaken = false;
            try {
                clients.apply(owner).watch(image().clusterId(), followed.position(), Deadline.after(WATCH), SILENCE, news -> {
                    owners.follows(owner);
                    FollowedImage next = advance(now -> now.after(news).orElseThrow(() -> now.overtook(news) ? new Overtaken() : behind()));
                    if (next.position() > 0) rollback.over();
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
    private static LynseException behind() {
        return new LynseException(new LynseError.Unavailable("the owner's update does not continue the local image", PAUSE));
    }

    private FollowedImage advance(UnaryOperator<FollowedImage> step) {
        lock.lock();
        try {
            FollowedImage next = step.apply(followed);
            if (next != followed) {
                followed = next;
                changed.signalAll();
            }
            return next;
        } finally {
            lock.unlock();
        }
    }

    /** Writes the cache file, with throttling. A large image is slow to write, and every id reservation creates a new image. */
    private void keepCache() {
        while (!closed) {
            await(now -> now.image().metaEpoch() > cachedEpoch, Deadline.after(WATCH));
            long start = System.nanoTime();
            writeCache();
            rest((System.nanoTime() - start) * CACHE_REST);
        }
    }

    private void rest(long nanos) {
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
            if (!closed) tellOfCache(failed);
            pause(PAUSE);
        }
    }

    /** A failed write is not fatal: a restart begins with an older image and catches up. */
    private void tellOfCache(UncheckedIOException failed) {
        log.atError().addKeyValue("path", cache.path()).setCause(failed).log("failed to write the metadata cache");
    }

    private void pause(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public List<String> owners() {
        return owners.health().addresses().stream().map(NodeAddress::uri).toList();
    }

    @Override
    public OwnersHealth ownersHealth() {
        return owners.health().rolledBack(rollback.found());
    }

    @Override
    public void close() {
        closed = true;
        owners.close();
        threads.forEach(Thread::interrupt);
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException hurried) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        writeCache();
        cache.close();
    }
}
