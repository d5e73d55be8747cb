package io.lynse.coordinator.routing;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.InFlightCalls.Needs;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.data.EntryOutcome;
import io.lynse.coordinator.shardclient.data.GroupFence;
import io.lynse.coordinator.shardclient.data.ReadFence;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The entry point for calls to shard groups. Retryable failures are retried within the request's
 * deadline, which lets a request outlast a failover. {@link ReadAttempts} and {@link WriteAttempts}
 * define the retry policies.
 */
public final class GroupCalls implements AutoCloseable {

    private static final long CLOSE_WAIT_MILLIS = 200;

    private final NodeCaller caller;
    private final GroupReads reads;
    private final PrimaryCalls writes;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    public GroupCalls(
            MetadataAuthority authority,
            ShardClients shards,
            FailureReports failureReports,
            RetryTimeouts timeouts) {
        this(authority, shards, failureReports, timeouts, ReadRouting.EVERY_MEMBER);
    }

    public GroupCalls(
            MetadataAuthority authority,
            ShardClients shards,
            FailureReports failureReports,
            RetryTimeouts timeouts,
            ReadRouting routing) {
        this.caller = new NodeCaller(authority, shards, failureReports);
        var refresher = new ImageRefresher(authority, timeouts.detection());
        this.reads = new GroupReads(caller, authority, refresher, timeouts, routing);
        this.writes = new PrimaryCalls(caller, refresher, timeouts.writes());
    }

    /** One call to the primary, fenced by the epoch in the image. */
    public interface Attempt<T> extends PrimaryCalls.Attempt<T> {}

    /** One read from a member, with the confirmation that the fence requires. */
    public interface ReadAttempt<T> extends GroupReads.Attempt<T> {}

    /**
     * Reads from a group, with retries.
     *
     * @param context the read options; also records if the result could not be confirmed
     * @param attempt can run twice at the same time, unless the kind is {@link ReadKind#BULK}
     * @throws LynseException a member's error; or Unavailable, with the group's name, if no member
     *     can be reached
     */
    public <T> T read(
            ShardGroupId group,
            ReadKind kind,
            AttemptTimeouts attemptTimeout,
            ReadContext context,
            Deadline deadline,
            ReadAttempt<T> attempt) {
        return reads.read(group, kind, attemptTimeout, context, deadline, attempt);
    }

    /** Runs a {@linkplain ReadKind#BULK bulk} read. */
    public <T> T read(
            ShardGroupId group,
            AttemptTimeouts attemptTimeout,
            ReadContext context,
            Deadline deadline,
            ReadAttempt<T> attempt) {
        return read(group, ReadKind.BULK, attemptTimeout, context, deadline, attempt);
    }

    /**
     * Reads from every in-sync replica of a group in parallel, without retries. Omits unresponsive
     * replicas, which serve no reads.
     */
    public <T> List<Result<T>> readFromReplicas(
            ShardGroupId id, Deadline deadline, ReadAttempt<T> attempt) {
        ShardGroupImage group = caller.image().group(id);
        var fence = new ReadFence(id, group.epoch(), ReadFence.ReadConsistency.DEFAULT);
        return inParallel(
                group.activeMembers().stream()
                        .skip(1)
                        .filter(replica -> !caller.failureReports().isUnresponsive(replica.uri()))
                        .toList(),
                replica ->
                        caller.call(
                                new GroupFence(id, group.epoch()),
                                replica.uri(),
                                Needs.ANY_MEMBER,
                                node -> attempt.run(node, fence, deadline)));
    }

    /** Returns the metadata by which calls are routed. */
    public ClusterImage image() {
        return caller.image();
    }

    public ReadCounts readCounts() {
        return reads.counts();
    }

    /** Runs a call other than a write on the primary, with retries. */
    public <T> T onPrimary(
            ShardGroupId group, Duration attemptTimeout, Deadline deadline, Attempt<T> attempt) {
        return writes.callWithRetry(
                group, Needs.THIS_MEMBER, attemptTimeout, deadline, _ -> false, done(attempt));
    }

    private static <T> PrimaryCalls.Attempt<EntryOutcome<T>> done(Attempt<T> attempt) {
        return (node, fence, deadline) ->
                new EntryOutcome.Done<>(attempt.run(node, fence, deadline));
    }

    /**
     * Writes to a group's primary, with retries.
     *
     * <p>An overloaded group is retried too, because other groups may already have applied their
     * parts. An unanswered write is retried until the deadline, or until it may have left the
     * group's deduplication window.
     *
     * @param attempt must send the same request, including its write id, every time
     * @throws LynseException the group's rejection; Unavailable or Overloaded if the write was
     *     certainly not applied; OutcomeUnknown otherwise
     */
    public <T> T write(
            ShardGroupId group,
            Duration attemptTimeout,
            Deadline deadline,
            Attempt<EntryOutcome<T>> attempt) {
        return writes.callWithRetry(
                group, Needs.ACTIVE_MEMBERS, attemptTimeout, deadline, _ -> false, attempt);
    }

    /**
     * Sends a client's write to one generation of a collection, and waits while that is sealed.
     *
     * @throws LynseException as for the other overload; Sealed only if the generation was replaced
     *     and certainly never applies the write
     */
    public <T> T write(
            GenerationWrite write,
            ShardGroupId group,
            Duration attemptTimeout,
            Deadline deadline,
            Attempt<EntryOutcome<T>> attempt) {
        return writes.writeWithRetry(write, group, attemptTimeout, deadline, attempt);
    }

    /** Returns whether the group is known or suspected to be down. Does not block. */
    public boolean mayBeDown(ShardGroupId group) {
        return caller.mayBeDown(group);
    }

    /**
     * Waits until the group's primary responds, and has enough members for a write. Writes nothing.
     *
     * @return the group
     * @throws LynseException as for {@link #write}
     */
    public ShardGroupId awaitWritable(
            ShardGroupId group, Duration attemptTimeout, Deadline deadline) {
        write(
                group,
                attemptTimeout,
                deadline,
                (node, fence, attempt) ->
                        new EntryOutcome.Done<>(node.listCollections(fence, attempt)));
        return group;
    }

    /**
     * Like {@link #write}, for the reconciler. A missing collection or database is not waited for,
     * because only the reconciler would create it.
     *
     * @throws LynseException as for {@link #write}, and NotFound
     */
    public <T> T repair(
            ShardGroupId group,
            Duration attemptTimeout,
            Deadline deadline,
            Attempt<EntryOutcome<T>> attempt) {
        return writes.callWithRetry(
                group,
                Needs.ACTIVE_MEMBERS,
                attemptTimeout,
                deadline,
                error -> error instanceof LynseError.NotFound,
                attempt);
    }

    /** The outcome of one of several parallel calls. */
    public sealed interface Result<T> {
        record Done<T>(T value) implements Result<T> {}

        record Failed<T>(LynseError error) implements Result<T> {}
    }

    /** Runs one call per item in parallel, and returns all results in item order. */
    public <I, T> List<Result<T>> inParallel(List<I> items, Function<I, T> call) {
        if (items.size() == 1) return List.of(result(items.getFirst(), call));
        return awaitResults(start(items, call));
    }

    /**
     * Like {@link #inParallel}, but runs the last call on this thread, which saves two thread
     * hand-offs. An interrupt therefore ends that call.
     */
    public <I, T> List<Result<T>> inParallelWithCaller(List<I> items, Function<I, T> call) {
        if (items.isEmpty()) return List.of();
        List<Future<Result<T>>> running = start(items.subList(0, items.size() - 1), call);
        running.add(CompletableFuture.completedFuture(result(items.getLast(), call)));
        return awaitResults(running);
    }

    private <I, T> List<Future<Result<T>>> start(List<I> items, Function<I, T> call) {
        var running = new ArrayList<Future<Result<T>>>(items.size() + 1);
        for (I item : items) running.add(threads.submit(() -> result(item, call)));
        return running;
    }

    private static <T> List<Result<T>> awaitResults(List<Future<Result<T>>> running) {
        var results = new ArrayList<Result<T>>(running.size());
        for (Future<Result<T>> future : running) results.add(awaitResult(future));
        return results;
    }

    /**
     * Like {@link #inParallel}, but requires every call to succeed.
     *
     * @throws LynseException the first failure in item order
     */
    public <I, T> List<T> allOrThrow(List<I> items, Function<I, T> call) {
        var values = new ArrayList<T>(items.size());
        for (Result<T> result : inParallel(items, call)) {
            switch (result) {
                case Result.Done<T>(T value) -> values.add(value);
                case Result.Failed<T>(LynseError error) -> throw new LynseException(error);
            }
        }
        return values;
    }

    private static <I, T> Result<T> result(I item, Function<I, T> call) {
        try {
            return new Result.Done<>(call.apply(item));
        } catch (LynseException failed) {
            return new Result.Failed<>(failed.error());
        }
    }

    private static <T> Result<T> awaitResult(Future<Result<T>> future) {
        try {
            return future.get();
        } catch (ExecutionException unexpected) {
            throw new IllegalStateException(
                    "unexpected error in a call to a shard group", unexpected.getCause());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return new Result.Failed<>(
                    new LynseError.OutcomeUnknown("this coordinator is shutting down"));
        }
    }

    @Override
    public void close() {
        caller.close();
        threads.shutdown();
        try {
            // A small read can run the engine on these threads, and an interrupt closes its files.
            var _ = threads.awaitTermination(CLOSE_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        threads.shutdownNow();
    }
}
