package io.lynse.coordinator.stream;

import io.lynse.backend.saved.SavedObjectStorage;
import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.AttemptTimeouts;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.blob.SavedObjectChange;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.model.version.FormatLevel;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Stores the saved objects in the first shard group. Groups are only ever appended to the image, so
 * the objects never move. Every coordinator serves them.
 */
public record ClusterSavedObjects(MetadataAuthority authority, GroupCalls groups, FormatGate gate)
        implements SavedObjectStorage {

    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(15);
    private static final AttemptTimeouts READ_TIMEOUTS =
            new AttemptTimeouts(Duration.ofSeconds(5), ATTEMPT_TIMEOUT);

    private ShardGroupId group() {
        return authority.image().groups().keySet().iterator().next();
    }

    @Override
    public Optional<ByteBuffer> read(
            String key, BlobRange range, RequestMemory memory, Deadline deadline) {
        return confirmedRead(
                (node, fence, attempt) ->
                        node.blobs()
                                .readBlob(
                                        fence,
                                        SavedObjectChange.COLLECTION,
                                        key,
                                        range,
                                        memory,
                                        attempt),
                Optional.empty(),
                deadline);
    }

    @Override
    public List<String> keys(String after, int limit, Deadline deadline) {
        return confirmedRead(
                (node, fence, attempt) ->
                        node.blobs()
                                .listBlobKeys(
                                        fence, SavedObjectChange.COLLECTION, after, limit, attempt),
                List.of(),
                deadline);
    }

    /** Like {@link GroupQueryShard}, repeats an unconfirmed read as a strong read. */
    private <T> T confirmedRead(GroupCalls.ReadAttempt<T> read, T nothing, Deadline deadline) {
        ShardGroupId group = group();
        gate.requireForReads(FormatLevel.ATTACHMENTS, group);
        GroupCalls.ReadAttempt<T> anyVersion =
                (node, fence, attempt) -> {
                    try {
                        return read.run(node, fence, attempt);
                    } catch (LynseException failed) {
                        // An older member does not know the collection. While it is in sync, the
                        // group
                        // has no objects.
                        if (failed.error() instanceof LynseError.NotFound) return nothing;
                        throw failed;
                    }
                };
        ReadContext context = ReadContext.defaults();
        T result = groups.read(group, READ_TIMEOUTS, context, deadline, anyVersion);
        if (context.unconfirmed().isEmpty()) return result;
        var strong = new ReadContext(ReadContext.Consistency.STRONG, ReadContext.From.PRIMARY);
        return groups.read(group, READ_TIMEOUTS, strong, deadline, anyVersion);
    }

    @Override
    public boolean change(SavedObjectChange change, Deadline deadline) {
        ShardGroupId group = group();
        gate.requireForEntries(FormatLevel.LOG_LIFECYCLE, Set.of(group), deadline);
        OutgoingEntry entry = OutgoingEntry.changeSavedObject(change);
        long changed =
                groups.write(
                        group,
                        ATTEMPT_TIMEOUT,
                        deadline,
                        (node, fence, attempt) -> node.append(fence, entry, attempt));
        return changed > 0;
    }
}
