package io.lynse.backend;

import io.lynse.events.model.Ingest;
import io.lynse.events.model.IngestPart;
import io.lynse.events.model.IngestReport;
import io.lynse.memory.RequestMemory;
import io.lynse.model.logs.GroupCounts;
import io.lynse.model.logs.LabelRouting;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.query.api.DeletionTarget;
import io.lynse.query.api.QueryShard;

import java.util.List;

/**
 * The operations on log streams that a service provides to the HTTP API. Failures are thrown as
 * {@code LynseException}.
 *
 * <p>No method has a default, so a new method does not compile without an access rule in {@code
 * ScopedLogBackend}.
 */
public interface LogBackend {

    /**
     * Returns the shard groups in a stable order. A later list can have more groups at its end. A
     * standalone node has one shard.
     */
    List<QueryShard> shards();

    /** Returns the numbers of groups from which an event's {@link IngestPart#shard} is derived. */
    GroupCounts groupCounts();

    /** Returns whether every node that can receive a retry or a continuation supports rotations. */
    boolean allNodesRotate();

    /** Returns whether every shard group has room for the streams of other groups. */
    boolean hasRoomToSpread();

    /**
     * Returns whether new events may leave the groups of their hosts. They must not if another
     * group could reject them. The result changes over time, so a retry must follow its first
     * attempt.
     */
    boolean maySpread();

    /** Returns the event times from which the routing rules for Loki entries apply. */
    LabelRouting labelRouting();

    /** Returns whether log entries and query results may carry a label set once for many events. */
    boolean allowsLabelSets();

    /** Returns whether an upgrade has been finalized at this level or a later one. */
    boolean isFinalized(FormatLevel level);

    /** Returns the writer of deletions. */
    DeletionTarget deletionTarget();

    /** Returns the configured number of members per shard group. */
    int replicationFactor();

    /**
     * Stores the parts. Those that the report lists as stored are durable on every in-sync member,
     * and visible to queries. A retry with the same key stores only the others.
     *
     * @throws io.lynse.error.LynseException if the request failed before any part was sent
     */
    IngestReport ingest(Ingest ingest, RequestMemory memory, Deadline deadline);
}
