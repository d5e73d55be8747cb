package io.lynse.shard.metrics;

import io.lynse.engine.Engine;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Role;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionStats;
import io.lynse.shard.membership.MembershipPolicy;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.stream.ReplicaStreams;
import io.lynse.shard.transfer.CatchUp;
import io.lynse.shard.upload.CheckpointUploader;
import io.lynse.storage.log.RetentionClaim;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.search.Search;

import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** Exports the metrics of one member at {@code /metrics}. Values are read at scrape time. */
public final class MemberMetrics implements MeterBinder {

    private final Engine engine;
    private final ReplicaStreams streams;
    private final NodeMembership membership;
    private final CatchUp catchUp;
    private final CheckpointUploader uploader;
    private final LongSupplier staleCalls;
    private final Tags tags;

    /**
     * Creates the metrics.
     *
     * @param tags distinguish the members of a process; empty on a shard node, which has one member
     */
    public MemberMetrics(
            Engine engine,
            ReplicaStreams streams,
            NodeMembership membership,
            CatchUp catchUp,
            CheckpointUploader uploader,
            LongSupplier staleCalls,
            Tags tags) {
        this.engine = engine;
        this.streams = streams;
        this.membership = membership;
        this.catchUp = catchUp;
        this.uploader = uploader;
        this.staleCalls = staleCalls;
        this.tags = tags;
    }

    /** Removes the meters that have this member's tags. */
    public void unbindFrom(MeterRegistry registry) {
        if (tags.equals(Tags.empty())) {
            throw new IllegalStateException("cannot identify the meters of a member without tags");
        }
        Search.in(registry).tags(tags).meters().forEach(registry::remove);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        new UploadMetrics(uploader, tags).bindTo(registry);
        // These metric names come from LynseDB. They also count the collections that are closed
        // while idle.
        FunctionCounter.builder(
                        "lynsedb.open.databases",
                        engine,
                        zeroIfUnavailable(node -> node.catalog().databases().size()))
                .tags(tags)
                .register(registry);
        FunctionCounter.builder(
                        "lynsedb.open.collections",
                        engine,
                        zeroIfUnavailable(node -> node.catalog().collections().size()))
                .tags(tags)
                .register(registry);
        var disk = new DiskUsage(engine.directory());
        ToDoubleFunction<Engine> wal = node -> DiskUsage.bytes(node.directory().resolve("log"));
        Gauge.builder("lynsedb.storage.disk", disk::totalBytes)
                .baseUnit("bytes")
                .tags(tags)
                .register(registry);
        Gauge.builder("lynsedb.storage.wal", engine, wal)
                .baseUnit("bytes")
                .tags(tags)
                .register(registry);
        Gauge.builder("lynsedb.storage.index", disk::collectionBytes)
                .baseUnit("bytes")
                .tags(tags)
                .register(registry);

        bindEngineGauge(registry, "lynse.last.lsn", node -> node.lastLsn().value());
        bindEngineGauge(registry, "lynse.applied.lsn", node -> node.appliedLsn().value());
        bindEngineGauge(registry, "lynse.rows", node -> sum(node, CollectionStats::rows));
        bindEngineGauge(
                registry, "lynse.tombstones", node -> sum(node, CollectionStats::tombstones));

        bindEngineGauge(registry, "lynse.quarantined", node -> node.quarantine() != null ? 1 : 0);
        bindEngineGauge(
                registry,
                "lynse.unavailable.collections",
                node -> node.health().unavailableCollections().size());
        FunctionCounter.builder(
                        "lynse.scrubbed", engine, node -> node.health().scrubStats().bytes())
                .baseUnit("bytes")
                .tags(tags)
                .register(registry);
        FunctionCounter.builder(
                        "lynse.scrub.passes", engine, node -> node.health().scrubStats().passes())
                .tags(tags)
                .register(registry);
        bindEngineGauge(
                registry,
                "lynse.copy.given.up",
                node -> node.storage().rebuildMarker() != null ? 1 : 0);
        bindLogMetrics(registry);
        bindEngineGauge(
                registry,
                "lynse.idempotency.keys",
                unlessQuarantined(node -> node.log().keyWindow().keys()));
        Gauge.builder(
                        "lynse.idempotency.window",
                        engine,
                        unlessQuarantined(
                                node -> node.log().keyWindow().duration().toNanos() / 1e9))
                .baseUnit("seconds")
                .tags(tags)
                .register(registry);
        new StreamMetrics(streams, tags).bindTo(registry);
        bindEngineGauge(registry, "lynse.log.stalled", node -> node.health().isStalled() ? 1 : 0);

        Gauge.builder("lynse.catch.up.done", catchUp, rebuild -> rebuild.progress().bytesDone())
                .baseUnit("bytes")
                .tags(tags)
                .register(registry);
        Gauge.builder("lynse.catch.up.total", catchUp, rebuild -> rebuild.progress().bytesTotal())
                .baseUnit("bytes")
                .tags(tags)
                .register(registry);

        Gauge.builder(
                        "lynse.primary.epoch",
                        membership,
                        node -> node.state().leadingEpoch().value())
                .tags(tags)
                .register(registry);
        Gauge.builder(
                        "lynse.seen.epoch",
                        membership,
                        node -> node.state().persistent().seenEpoch().value())
                .tags(tags)
                .register(registry);
        FunctionCounter.builder("lynse.stale.calls", staleCalls, LongSupplier::getAsLong)
                .tags(tags)
                .register(registry);
        for (Role role : Role.values()) {
            Gauge.builder(
                            "lynse.role",
                            membership,
                            node -> MembershipPolicy.role(node.state()) == role ? 1 : 0)
                    .tag("role", role.text())
                    .tags(tags)
                    .register(registry);
        }
    }

    private void bindLogMetrics(MeterRegistry registry) {
        Gauge.builder(
                        "lynse.log",
                        engine,
                        unlessQuarantined(node -> node.health().retainedLog().bytes()))
                .baseUnit("bytes")
                .tags(tags)
                .register(registry);
        bindRetainedLog(registry, "checkpoint", RetentionClaim.Checkpoint.class);
        bindRetainedLog(registry, "follower", RetentionClaim.Follower.class);
        bindRetainedLog(registry, "pin", RetentionClaim.Pin.class);
    }

    private void bindRetainedLog(
            MeterRegistry registry, String holder, Class<? extends RetentionClaim> kind) {
        Gauge.builder(
                        "lynse.log.held",
                        engine,
                        unlessQuarantined(node -> node.health().retainedLog().bytesFor(kind)))
                .baseUnit("bytes")
                .tag("holder", holder)
                .tags(tags)
                .register(registry);
    }

    /** Wraps a gauge so that it reports NaN while the node's data is corrupt or being replaced. */
    private static ToDoubleFunction<Engine> unlessQuarantined(ToDoubleFunction<Engine> value) {
        return node -> node.quarantine() != null ? Double.NaN : value.applyAsDouble(node);
    }

    /** Wraps a counter, because an exception from a counter would fail the whole scrape. */
    private static ToDoubleFunction<Engine> zeroIfUnavailable(ToDoubleFunction<Engine> value) {
        return node -> {
            try {
                return node.quarantine() != null ? 0 : value.applyAsDouble(node);
            } catch (LynseException closed) {
                return 0;
            }
        };
    }

    private void bindEngineGauge(
            MeterRegistry registry, String name, ToDoubleFunction<Engine> value) {
        Gauge.builder(name, engine, value).tags(tags).register(registry);
    }

    private static double sum(Engine engine, ToLongFunction<CollectionStats> count) {
        if (engine.quarantine() != null) return 0;
        long sum = 0;
        for (CollectionInfo info : engine.catalog().collections()) {
            try {
                sum += count.applyAsLong(engine.stats(info.id(), false));
            } catch (LynseException unavailable) {
                // The collection was just dropped or is corrupt. Count the others.
            }
        }
        return sum;
    }
}
