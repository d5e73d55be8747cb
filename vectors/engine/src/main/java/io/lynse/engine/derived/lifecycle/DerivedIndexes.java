package io.lynse.engine.derived.lifecycle;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.net.ExponentialBackoff;
import io.lynse.storage.resource.TaskGroup;

import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.store.AlreadyClosedException;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.util.IOConsumer;
import org.apache.lucene.util.IORunnable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps all derived indexes of one collection's segments current. Thread-safe.
 *
 * <p>Each segment has one job for each {@link IndexKind}. Nothing polls the jobs. They are examined
 * when segments are published, when the wanted indexes change, and when work ends:
 *
 * <pre>
 * IDLE -> OPENING -> WAITING -> BUILDING -> IDLE
 *            +--------------------+--> BACKOFF -> IDLE
 * </pre>
 *
 * <p>A collection queues one build of each kind at a time, so the collections of a node take turns.
 * Until an index is ready, queries scan. No failure here fails a flush, a merge or the collection.
 *
 * <p>This is a layer of the collection's Lucene directory, so that a segment leads to its indexes.
 */
public final class DerivedIndexes extends FilterDirectory {

    private static final Logger log = LoggerFactory.getLogger(DerivedIndexes.class);

    private static final Duration BACKOFF_MAX = Duration.ofMinutes(1);
    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofSeconds(1), BACKOFF_MAX);

    /**
     * Work that keeps failing pauses for this multiple of its duration, so that it occupies no
     * core.
     */
    private static final int PAUSE_FACTOR = 4;

    private static final Duration VERIFICATION_INTERVAL_MIN = Duration.ofMinutes(1);

    private enum Phase {
        IDLE,
        OPENING,
        WAITING,
        BUILDING,
        BACKOFF
    }

    /** The work on one kind of index of one segment. Changes require the lock. */
    private static final class Job<S extends SegmentIndexes> {
        final S indexes;

        /** Null unless the segment is published. Each deletion of rows replaces the reader. */
        volatile @Nullable LeafReader reader;

        volatile Phase phase = Phase.IDLE;
        volatile @Nullable Throwable failure;
        int failures;

        /** Whether the wanted indexes have changed since the running attempt began. */
        boolean isOutdated;

        Job(S indexes) {
            this.indexes = indexes;
        }

        @Nullable Throwable unresolvedFailure() {
            return failure == null || indexes.isCurrent() ? null : failure;
        }
    }

    private final Object lock = new Object();
    private final IORunnable deleteOrphans;
    private final IndexThreads threads;
    private final TaskGroup verifications;

    /** Complete before the first segment is published. */
    private final Map<IndexKind, Jobs<?>> kinds = new EnumMap<>(IndexKind.class);

    @GuardedBy("lock")
    private long verifiedAtNanos = System.nanoTime() - VERIFICATION_INTERVAL_MIN.toNanos();

    private volatile boolean isStopped;

    /**
     * Creates an instance without any kind of index.
     *
     * @param deleteOrphans deletes the derived files whose segment is gone
     */
    public DerivedIndexes(Directory directory, IndexThreads threads, IORunnable deleteOrphans) {
        super(directory);
        this.threads = threads;
        verifications = threads.verifications.newGroup();
        this.deleteOrphans = deleteOrphans;
    }

    /** Returns the indexes of an open segment, or null if its directory has none of that kind. */
    public static @Nullable SegmentIndexes find(LeafReader segment, IndexKind kind) {
        if (!(segment instanceof SegmentReader reader)) return null;
        for (Directory layer = reader.directory();
                layer instanceof FilterDirectory filter;
                layer = filter.getDelegate()) {
            if (layer instanceof DerivedIndexes all && all.kinds.get(kind) instanceof Jobs<?> jobs)
                return jobs.of(segment);
        }
        return null;
    }

    /**
     * Adds a kind of index.
     *
     * @param factory is called once for each segment, and must not block
     * @param onProgress is called after each background task, and must not block
     */
    public <S extends SegmentIndexes> Jobs<S> register(
            IndexKind kind, Function<SegmentReader, S> factory, Runnable onProgress) {
        var jobs = new Jobs<>(kind, factory, onProgress);
        kinds.put(kind, jobs);
        return jobs;
    }

    /** Indexes the segments that a flush is about to publish. */
    public void prepareFlushed(DirectoryReader reader) {
        for (LeafReaderContext leaf : reader.leaves()) {
            var work =
                    new IndexWork(
                            IndexWork.Trigger.FLUSH, leaf.reader(), List.of(), () -> isStopped);
            for (Jobs<?> jobs : kinds.values()) {
                // All other segments have been published or merged, and are therefore known.
                if (!jobs.byCore.containsKey(coreOf(leaf.reader()).getKey())) jobs.prepare(work);
            }
        }
    }

    /** Indexes the segment that a merge is about to publish. */
    public void prepareMerged(
            LeafReader segment, List<LeafReader> sources, BooleanSupplier isAborted) {
        var work =
                new IndexWork(
                        IndexWork.Trigger.MERGE,
                        segment,
                        sources,
                        () -> isStopped || isAborted.getAsBoolean());
        for (Jobs<?> jobs : kinds.values()) jobs.prepare(work);
    }

    /**
     * Starts the work that the reader's segments need. Does not block. The reader must stay open
     * until the next call, or until {@link #stop}.
     */
    public void onPublished(DirectoryReader reader) {
        for (Jobs<?> jobs : kinds.values()) jobs.publish(reader);
    }

    /**
     * Starts the work of the segments whose indexes of one kind are not current. Does not block.
     */
    public void update(IndexKind kind) {
        Objects.requireNonNull(kinds.get(kind)).update();
    }

    /**
     * Runs the retry of a failed merge, unless {@link #stop} comes first. The retry follows the
     * longest backoff, because each attempt can fill the disk again. It must not block.
     */
    public void retryMerge(Runnable retry) {
        Objects.requireNonNull(kinds.get(IndexKind.GRAPHS)).loads.schedule(retry, BACKOFF_MAX);
    }

    /**
     * Returns whether a load or a build is queued or running. A retry that is not due does not
     * count.
     */
    public boolean hasPendingWork() {
        synchronized (lock) {
            return kinds.values().stream().anyMatch(Jobs::hasPendingWork);
        }
    }

    /**
     * Verifies the files in use, and replaces the corrupt ones in the background.
     *
     * @param pace receives the size of each read, and returns false to stop
     */
    public void verify(LongPredicate pace) {
        for (Jobs<?> jobs : kinds.values()) jobs.verify(pace);
    }

    /** Verifies the files soon, because a read has failed unexpectedly. Does not block. */
    public void requestVerification() {
        synchronized (lock) {
            long now = System.nanoTime();
            if (now - verifiedAtNanos < VERIFICATION_INTERVAL_MIN.toNanos()) return;
            verifiedAtNanos = now;
        }
        verifications.execute(() -> verify(_ -> true));
    }

    /**
     * Cancels all work and all timers, and waits for the background tasks. Running reads keep their
     * indexes.
     */
    public void stop() {
        isStopped = true;
        verifications.closeAndWait();
        for (Jobs<?> jobs : kinds.values()) {
            jobs.loads.closeAndWait();
            jobs.builds.closeAndWait();
        }
    }

    private static IndexReader.CacheHelper coreOf(LeafReader segment) {
        return Objects.requireNonNull(segment.getCoreCacheHelper());
    }

    /** The jobs of one kind of index. No public method blocks. */
    public final class Jobs<S extends SegmentIndexes> {
        private final IndexKind kind;
        private final Function<SegmentReader, S> factory;
        private final Runnable onProgress;
        private final TaskGroup loads;
        private final TaskGroup builds;
        private final Map<Object, Job<S>> byCore = new ConcurrentHashMap<>();

        /** The build of the first job is queued or running. Requires the lock. */
        private final List<Job<S>> buildQueue = new ArrayList<>();

        private volatile List<Job<S>> published = List.of();

        private Jobs(IndexKind kind, Function<SegmentReader, S> factory, Runnable onProgress) {
            this.kind = kind;
            this.factory = factory;
            this.onProgress = onProgress;
            loads = threads.newLoadGroup(kind);
            builds = threads.newBuildGroup(kind);
        }

        /** Returns the indexes of an open segment. */
        public S of(LeafReader segment) {
            return jobOf(segment).indexes;
        }

        /** Returns the indexes of the segments that queries read. */
        public Stream<S> published() {
            return published.stream().map(job -> job.indexes);
        }

        /** Returns the published indexes whose files are being opened, except in a retry. */
        public Stream<S> opening() {
            return select(phase -> phase == Phase.OPENING);
        }

        /**
         * Returns the published indexes whose load or build is queued or running, except in a
         * retry.
         */
        public Stream<S> pending() {
            return select(phase -> phase != Phase.IDLE);
        }

        /** Returns why the last work on a published segment failed, or null. */
        public @Nullable Throwable failureOf(S indexes) {
            for (Job<S> job : published) {
                if (job.indexes.equals(indexes)) return job.unresolvedFailure();
            }
            return null;
        }

        /** Returns the failure of any published segment, or null. */
        public @Nullable Throwable failure() {
            for (Job<S> job : published) {
                if (job.unresolvedFailure() instanceof Throwable failure) return failure;
            }
            return null;
        }

        /** Starts the work of the segments that are not current. */
        public void update() {
            synchronized (lock) {
                published.forEach(this::startIfNeeded);
            }
        }

        /** Like {@link #update}, but also ends each backoff, because other indexes may not fail. */
        public void onWantedChanged() {
            synchronized (lock) {
                for (Job<S> job : byCore.values()) {
                    job.failure = null;
                    job.failures = 0;
                    job.isOutdated = true;
                    if (job.phase == Phase.BACKOFF) job.phase = Phase.IDLE;
                }
                update();
            }
        }

        /** The lock hides the idle moment between two steps of a job. */
        private Stream<S> select(Predicate<Phase> phases) {
            synchronized (lock) {
                return published.stream()
                        .filter(job -> job.failure == null && phases.test(job.phase))
                        .map(job -> job.indexes)
                        .toList()
                        .stream();
            }
        }

        private boolean hasPendingWork() {
            return published.stream()
                    .anyMatch(job -> job.phase != Phase.IDLE && job.phase != Phase.BACKOFF);
        }

        private Job<S> jobOf(LeafReader segment) {
            IndexReader.CacheHelper core = coreOf(segment);
            Job<S> known = byCore.get(core.getKey());
            if (known != null) return known;
            return byCore.computeIfAbsent(
                    core.getKey(),
                    _ -> {
                        var job = new Job<>(factory.apply((SegmentReader) segment));
                        core.addClosedListener(key -> {
                            byCore.remove(key);
                            job.indexes.close();
                        });
                        return job;
                    });
        }

        private void publish(DirectoryReader reader) {
            var readers = new LinkedHashMap<Job<S>, LeafReader>();
            for (LeafReaderContext leaf : reader.leaves())
                readers.put(jobOf(leaf.reader()), leaf.reader());
            synchronized (lock) {
                for (Job<S> job : published) job.reader = readers.get(job);
                readers.forEach((job, leaf) -> job.reader = leaf);
                published = List.copyOf(readers.keySet());
                update();
            }
        }

        private void prepare(IndexWork work) {
            if (!kind.isBuiltBy(work.trigger())) return;
            Job<S> job = jobOf(work.segment());
            synchronized (lock) {
                if (job.phase != Phase.IDLE || job.indexes.isCurrent()) return;
                job.phase = Phase.BUILDING;
                job.isOutdated = false;
            }
            attempt(job, work, () -> job.indexes.build(work));
        }

        /** Requires the lock. */
        private void startIfNeeded(Job<S> job) {
            if (isStopped || job.phase != Phase.IDLE || job.reader == null) return;
            if (job.indexes.isCurrent()) {
                job.failure = null;
                job.failures = 0;
            } else {
                job.phase = Phase.OPENING;
                job.isOutdated = false;
                loads.execute(() -> run(job, job.indexes::open));
            }
        }

        private void buildNext() {
            Job<S> job;
            synchronized (lock) {
                job = buildQueue.getFirst();
                assert job.phase == Phase.WAITING : "two builds would write one file";
                job.phase = Phase.BUILDING;
            }
            try {
                run(job, job.indexes::build);
            } finally {
                synchronized (lock) {
                    buildQueue.removeFirst();
                    if (!buildQueue.isEmpty()) builds.execute(this::buildNext);
                }
            }
        }

        private void run(Job<S> job, IOConsumer<IndexWork> step) {
            LeafReader segment = retain(job);
            if (segment != null) {
                try (Closeable _ = segment::decRef) {
                    var work =
                            new IndexWork(
                                    IndexWork.Trigger.BACKGROUND,
                                    segment,
                                    List.of(),
                                    () -> isStopped || job.reader == null);
                    attempt(job, work, () -> step.accept(work));
                    // A file that was created after the deletion of its segment would block an
                    // erasure.
                    if (job.reader == null) deleteOrphans.run();
                } catch (IOException failure) {
                    log.atWarn()
                            .setCause(failure)
                            .log("failed to release a segment after indexing it");
                }
            }
            if (!isStopped) onProgress.run();
        }

        private @Nullable LeafReader retain(Job<S> job) {
            synchronized (lock) {
                LeafReader segment = job.reader;
                if (segment != null && segment.tryIncRef()) return segment;
                job.phase = Phase.IDLE;
                return null;
            }
        }

        private void attempt(Job<S> job, IndexWork work, IORunnable step) {
            long startNanos = System.nanoTime();
            Throwable failure = null;

            try {
                work.checkCancelled();
                step.run();
            } catch (IOException | RuntimeException | Error failed) {
                // A failed read of a mapped file is an InternalError.
                failure = failed;
            }
            boolean isCancelled = work.isCancelled().getAsBoolean();
            synchronized (lock) {
                boolean restarts = isCancelled || job.isOutdated;
                if (!restarts && failure != null) {
                    backOff(job, work, failure, Duration.ofNanos(System.nanoTime() - startNanos));
                } else if (!restarts && job.phase == Phase.OPENING && !job.indexes.isCurrent()) {
                    job.phase = Phase.WAITING;
                    buildQueue.add(job);
                    if (buildQueue.size() == 1) builds.execute(this::buildNext);
                } else {
                    job.phase = Phase.IDLE;
                    startIfNeeded(job);
                }
            }
        }

        /** Requires the lock. */
        private void backOff(Job<S> job, IndexWork work, Throwable failure, Duration spent) {
            long failing = published.stream().filter(each -> each.failure != null).count();
            log.atLevel(failing == 0 ? Level.WARN : Level.DEBUG)
                    .addKeyValue("kind", kind.name().toLowerCase(Locale.ROOT))
                    .addKeyValue(
                            "path",
                            unwrap(in) instanceof FSDirectory files ? files.getDirectory() : in)
                    .addKeyValue("rows", work.segment().maxDoc())
                    .setCause(failure)
                    .log(
                            "failed to prepare an index; queries scan its segment until a retry"
                                    + " succeeds");
            job.failure = failure;
            job.phase = Phase.BACKOFF;
            Duration pause = spent.multipliedBy(PAUSE_FACTOR * Math.max(1, failing));
            loads.schedule(
                    () -> retry(job, failure), BACKOFF.afterFailures(++job.failures).plus(pause));
        }

        private void retry(Job<S> job, Throwable failure) {
            synchronized (lock) {
                if (job.phase != Phase.BACKOFF || !failure.equals(job.failure)) return;
                job.phase = Phase.IDLE;
                startIfNeeded(job);
            }
        }

        private void verify(LongPredicate pace) {
            for (Job<S> job : published) {
                try {
                    job.indexes.verify(bytes ->
                            BuildCheckpoint.cancelIf(
                                    !pace.test(bytes) || isStopped || job.reader == null));
                } catch (IOException | CancellationException | AlreadyClosedException skipped) {
                    log.atDebug().setCause(skipped).log("skipped the verification of an index");
                }
                synchronized (lock) {
                    startIfNeeded(job);
                }
            }
        }
    }
}
