package io.lynse.coordinator.placement;

import io.lynse.backend.LogBackend;
import io.lynse.backend.status.StreamSizes;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.Command;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.request.RequestId;
import io.lynse.query.api.QueryException;
import io.lynse.query.source.StreamSummary;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

/**
 * Opens and confirms new shard groups. See {@link io.lynse.metadata.Growth}. Methods block. Not
 * thread-safe.
 */
public final class GroupOpener {

    /** Every coordinator has the new number of groups before entries with its times arrive. */
    private static final Duration START_MARGIN = Duration.ofMinutes(1);

    /** Covers a sender with the wrong time zone. A later timestamp must not delay the start. */
    private static final Duration SENDER_LEAD_MAX = Duration.ofDays(1);

    private static final Duration SURVEY_TIMEOUT = Duration.ofSeconds(2);

    /** A full disk can suspend the streams, and the new groups must not wait for that. */
    private static final int FAILED_SURVEYS_MAX = 3;

    private final LeaderCommands commands;
    private final GroupCalls groups;
    private final LogBackend logs;
    private int failedSurveys;

    public GroupOpener(LeaderCommands commands, GroupCalls groups, LogBackend logs) {
        this.commands = commands;
        this.groups = groups;
        this.logs = logs;
    }

    /** Returns the event time from which Loki entries use the new groups. */
    Instant open(int count, Deadline deadline) {
        Instant start = surveyStart(deadline.atMost(SURVEY_TIMEOUT));
        commands.propose(new Command.OpenGroups(count, start.toEpochMilli()), deadline);
        failedSurveys = 0;
        return start;
    }

    private Instant surveyStart(Deadline deadline) {
        try {
            List<StreamSummary> streams = StreamSizes.ofAllGroups(logs::shards, deadline);
            return start(Instant.now(), streams);
        } catch (QueryException | LynseException unreadable) {
            if (++failedSurveys > FAILED_SURVEYS_MAX) return Instant.now().plus(SENDER_LEAD_MAX);
            throw new LynseException(
                    new LynseError.Unavailable(
                            "cannot read the newest event times: " + unreadable.getMessage(),
                            Duration.ZERO),
                    unreadable);
        }
    }

    /**
     * Returns a time after the entries that have been stored. A retry of such an entry then reaches
     * the same group, even if its sender's clock is ahead.
     */
    static Instant start(Instant now, List<StreamSummary> streams) {
        return streams.stream()
                .map(stream -> Instant.EPOCH.plusNanos(stream.maxTimeNanos()))
                .filter(newest -> newest.isAfter(now) && newest.isBefore(now.plus(SENDER_LEAD_MAX)))
                .max(Instant::compareTo)
                .orElse(now)
                .plus(START_MARGIN);
    }

    /**
     * Commits an entry without effect in the first group, and then records the confirmation. After
     * that commit, the in-sync members reject earlier epochs, and no other member has a read lease.
     * Every query reads the first group, so none succeeds with an image that lacks the new groups.
     */
    void confirm(int count, Deadline deadline) {
        var key = new IdempotencyKey(UUID.randomUUID().toString());
        OutgoingEntry entry =
                OutgoingEntry.claimKey(new RequestId(key.streamWriteId("claim"), 1), null);
        long _ =
                groups.write(
                        groups.image().openGroupIds().getFirst(),
                        Duration.ofNanos(deadline.remainingNanos()),
                        deadline,
                        (node, fence, attempt) -> node.append(fence, entry, attempt));
        commands.propose(new Command.ConfirmGroups(count), deadline);
    }
}
