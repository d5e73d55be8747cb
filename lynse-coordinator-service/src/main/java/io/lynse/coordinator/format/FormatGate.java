package io.lynse.coordinator.format;

import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.CoordinatorImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntBiFunction;

/**
 * Applies {@link FormatPolicy} to the latest probe results, and records a confirmed level in the
 * metadata. The record lets a coordinator that starts while a member is down use the level. A level
 * that {@linkplain FormatLevel#requireEnabled needs the finalization} is refused with Conflict
 * until then. Thread-safe.
 */
public final class FormatGate {
    private static final Logger log = LoggerFactory.getLogger(FormatGate.class);

    /** Covers the first probes of a coordinator or a member that has just started. */
    private static final Duration REPORT_WAIT = Duration.ofSeconds(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    /** The timeout of, and the minimum interval between, background attempts to record a level. */
    private static final Duration RECORD_INTERVAL = Duration.ofSeconds(10);

    private final MetadataAuthority authority;
    private final ClusterHealth health;
    private final ToIntBiFunction<NodeAddress, Deadline> ownerLevel;
    private final AtomicInteger confirmedLevel = new AtomicInteger(FormatLevel.VECTORS.number());
    private final AtomicLong nextRecordNanos = new AtomicLong(System.nanoTime());

    /**
     * Creates the gate.
     *
     * @param ownerLevel requests the format level of a metadata owner
     */
    public FormatGate(
            MetadataAuthority authority,
            ClusterHealth health,
            ToIntBiFunction<NodeAddress, Deadline> ownerLevel) {
        this.authority = authority;
        this.health = health;
        this.ownerLevel = ownerLevel;
    }

    /**
     * Returns when the log entries of a level may be sent to the groups.
     *
     * @throws LynseException Unavailable, with the member that prevents it
     */
    public void requireForEntries(FormatLevel level, Set<ShardGroupId> targets, Deadline deadline) {
        requireEnabled(level);
        requireMembers(level, targets, deadline);
        // Log streams need no record, because the members report whether they store any.
        if (level.isAtLeast(FormatLevel.ATTACHMENTS) && !isRecorded(level))
            recordInBackground(level);
    }

    /**
     * Like {@link #requireForEntries}, for a feature that a request can do without. Never waits.
     */
    public boolean allowsEntries(FormatLevel level, Set<ShardGroupId> targets) {
        try {
            requireForEntries(level, targets, Deadline.after(Duration.ZERO));
            return true;
        } catch (LynseException unsupported) {
            return false;
        }
    }

    /**
     * Like {@link #allowsEntries}, for a format that the request has not asked for. Such a format
     * must not prevent a rollback, so it never raises the recorded level.
     */
    public boolean allowsImplicitEntries(FormatLevel level, Set<ShardGroupId> targets) {
        return isRecorded(level) && allowsEntries(level, targets);
    }

    /**
     * Fails quickly if no member of a group can serve the calls of a level. An outdated member
     * rejects such a call without harm, and the read then tries the next member.
     *
     * @throws LynseException Unavailable, with an outdated member
     */
    public void requireForReads(FormatLevel level, ShardGroupId group) {
        Optional<String> uri =
                FormatPolicy.blocksReads(
                        level, authority.image().group(group), health::formatLevel);
        if (uri.isPresent()) throw outdated(level, group, uri.get());
    }

    /**
     * Refuses a read while a member of the group is known to lack a level. The read needs no
     * finalization, because it stores nothing.
     *
     * @param feature names what needs the level, for the error message
     * @throws LynseException Unavailable, with an outdated member
     */
    public void requireOnEveryMember(FormatLevel level, ShardGroupId group, String feature) {
        for (var member : authority.image().group(group).members()) {
            if (health.formatLevel(member.uri()).orElse(level.number()) < level.number())
                throw outdated(level, feature, member.uri() + " of shard group " + group);
        }
    }

    /** Returns whether a member of the group is known to lack a level. Records nothing. */
    public boolean hasOutdatedMember(FormatLevel level, ShardGroupId group) {
        return authority.image().group(group).members().stream()
                .anyMatch(member ->
                        health.formatLevel(member.uri()).orElse(level.number()) < level.number());
    }

    /**
     * Returns when the metadata commands of a level may be proposed, and its log entries may be
     * sent to the groups.
     *
     * @throws LynseException Unavailable, with the member, owner or coordinator that prevents it
     */
    public void requireForCommands(
            FormatLevel level, Set<ShardGroupId> targets, Deadline deadline) {
        requireEnabled(level);
        requireMembers(level, targets, deadline);
        if (!isRecorded(level)) record(level, deadline);
    }

    /** Like {@link #requireForCommands}, for all groups. */
    public void requireEverywhere(FormatLevel level, Deadline deadline) {
        requireForCommands(level, authority.image().groups().keySet(), deadline);
    }

    /**
     * Like {@link #requireForCommands}, for a level that the restored data of a group already uses.
     * That data proves that the source was finalized, even if its stored metadata is older.
     */
    public void adoptRestoredLevel(FormatLevel level, ShardGroupId group, Deadline deadline) {
        requireMembers(level, Set.of(group), deadline);
        if (!isRecorded(level)) record(level, deadline);
    }

    private boolean isRecorded(FormatLevel level) {
        return authority.image().formatLevel() >= level.number();
    }

    private void requireEnabled(FormatLevel level) {
        level.requireEnabled(authority.image().formatLevel(), level.description());
    }

    private void requireMembers(FormatLevel level, Set<ShardGroupId> targets, Deadline deadline) {
        Deadline wait = deadline.atMost(REPORT_WAIT);
        while (true) {
            ClusterImage image = authority.image();
            boolean confirmed =
                    Math.max(confirmedLevel.get(), image.formatLevel()) >= level.number()
                            || (level == FormatLevel.STREAMS && health.hasStreams());
            switch (FormatPolicy.decide(
                    level, image.groups().values(), targets, confirmed, health::formatLevel)) {
                case FormatPolicy.Verdict.Supported() -> {
                    if (!confirmed) confirmedLevel.accumulateAndGet(level.number(), Math::max);
                    return;
                }
                case FormatPolicy.Verdict.Outdated(ShardGroupId group, String uri) ->
                        throw outdated(level, group, uri);
                case FormatPolicy.Verdict.Unreported(ShardGroupId group, String uri) -> {
                    if (wait.passed() || Thread.currentThread().isInterrupted()) {
                        throw unavailable(
                                "the cluster's first use of %s needs the version of every member, but %s of shard group %s has not responded to this coordinator; start that member or remove it"
                                        .formatted(level.description(), uri, group));
                    }
                    authority.awaitNewer(image, wait.atMost(POLL_INTERVAL));
                }
            }
        }
    }

    /** A data write needs neither the record nor a metadata quorum, so it does not wait. */
    private void recordInBackground(FormatLevel level) {
        long now = System.nanoTime();
        long due = nextRecordNanos.get();
        if (now - due < 0 || !nextRecordNanos.compareAndSet(due, now + RECORD_INTERVAL.toNanos()))
            return;
        Thread.ofVirtual()
                .name("lynse-format-level")
                .start(() -> {
                    try {
                        record(level, Deadline.after(RECORD_INTERVAL));
                    } catch (LynseException failed) {
                        log.atInfo()
                                .addKeyValue("reason", failed.getMessage())
                                .log(
                                        "first use of a feature not recorded in the"
                                                + " metadata yet");
                    }
                });
    }

    /** An older owner stops at an unknown command, and an older coordinator cannot follow it. */
    private void record(FormatLevel level, Deadline deadline) {
        ClusterImage image = authority.confirmedImage(deadline);
        if (image.formatLevel() >= level.number()) return;
        // Members may have been added since the local confirmation, and any member can become an
        // owner.
        if (FormatPolicy.decide(
                        level,
                        image.groups().values(),
                        image.groups().keySet(),
                        true,
                        health::formatLevel)
                instanceof FormatPolicy.Verdict.Outdated(ShardGroupId group, String uri)) {
            throw outdated(level, group, uri);
        }
        for (CoordinatorImage coordinator : image.coordinators().values()) {
            if (coordinator.formatLevel() < level.number())
                throw outdated(level, "the coordinator " + coordinator.uri());
        }
        for (NodeAddress owner : authority.quorumHealth().addresses()) {
            if (!hasReportedAsMember(image, owner, level)) requireOwner(level, owner, deadline);
        }
        authority.propose(new Command.RaiseFormatLevel(level.number()), deadline);
        log.atInfo()
                .addKeyValue("format_level", level.number())
                .addKeyValue("oldest_release", level.release())
                .log("first use of a feature has limited rollbacks");
    }

    private boolean hasReportedAsMember(ClusterImage image, NodeAddress owner, FormatLevel level) {
        return image.groups().values().stream()
                .flatMap(group -> group.members().stream())
                .filter(member ->
                        NodeAddress.parse(member.uri()).grpcAddress().equals(owner.grpcAddress()))
                .anyMatch(member ->
                        health.formatLevel(member.uri()).orElse(FormatLevel.VECTORS.number())
                                >= level.number());
    }

    private void requireOwner(FormatLevel level, NodeAddress owner, Deadline deadline) {
        int reported;
        try {
            reported = ownerLevel.applyAsInt(owner, deadline.atMost(REPORT_WAIT));
        } catch (LynseException failed) {
            throw new LynseException(
                    new LynseError.Unavailable(
                            "the cluster's first use of %s needs the version of every metadata owner, but %s has not responded; start that owner or replace it"
                                    .formatted(level.description(), owner),
                            RETRY_AFTER),
                    failed);
        }
        if (reported < level.number()) throw outdated(level, "the metadata owner " + owner);
    }

    /** Returns the error for a member whose version lacks a level. */
    public static LynseException outdated(FormatLevel level, ShardGroupId group, String uri) {
        return outdated(level, uri + " of shard group " + group);
    }

    private static LynseException outdated(FormatLevel level, String process) {
        return outdated(level, level.description(), process);
    }

    private static LynseException outdated(FormatLevel level, String feature, String process) {
        return unavailable(
                "%s runs a version without %s; upgrade that node to release %s or later"
                        .formatted(process, feature, level.release()));
    }

    private static LynseException unavailable(String reason) {
        return new LynseException(new LynseError.Unavailable(reason, RETRY_AFTER));
    }
}
