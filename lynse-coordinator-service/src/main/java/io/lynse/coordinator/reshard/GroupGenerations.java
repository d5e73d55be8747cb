package io.lynse.coordinator.reshard;

import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.control.GroupCatalog;
import io.lynse.coordinator.shardclient.data.GenerationClient;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Resharding;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.index.IndexMode;
import io.lynse.model.request.Deadline;
import io.lynse.model.reshard.ChangeCursor;
import io.lynse.model.reshard.ChangedKeys;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.ContentChecksum;
import io.lynse.model.reshard.KeyHashes;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Performs the calls of a resharding on the primaries of the shard groups. Thread-safe. */
public final class GroupGenerations implements GenerationCalls {
    private static final Duration INDEX_WAIT = Duration.ofSeconds(1);
    private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(30);

    private final PartCalls calls;
    private final KeyCopier copier;

    public GroupGenerations(GroupCalls groups) {
        this(groups, APPEND_TIMEOUT);
    }

    /** Creates the calls with another limit for all attempts of one small log entry. */
    public GroupGenerations(GroupCalls groups, Duration appendTimeout) {
        this.calls = new PartCalls(groups, appendTimeout);
        this.copier = new KeyCopier(calls);
    }

    @Override
    public CollectionAccess readAccess(GenerationPart part, Deadline deadline) {
        return calls.read(part, deadline, GenerationClient::readAccess);
    }

    @Override
    public void create(
            GenerationPart part,
            CollectionImage collection,
            CollectionAccess access,
            Deadline deadline) {
        calls.appendCreation(
                part, OutgoingEntry.createGeneration(part.id(), collection, access), deadline);
        RemovedVectors removed = collection.removedVectors();
        // This precedes the copy, so that the new segments use no space for a removed main vector.
        if (access.mode() == CollectionAccess.Mode.RECEIVING && !removed.isEmpty())
            calls.append(part, OutgoingEntry.removeVectors(part.id(), removed), deadline);
        Resharding resharding = collection.resharding();
        // The used ids of a collection are those of all its parts, so one part needs them.
        if (resharding != null
                && access.mode() == CollectionAccess.Mode.RECEIVING
                && part.equals(GenerationPart.of(resharding.target()).getFirst())) {
            copier.copyUsedIds(
                    collection.in(resharding.source()), part, access.version(), deadline);
        }
    }

    @Override
    public void setAccess(GenerationPart part, CollectionAccess access, Deadline deadline) {
        calls.append(part, OutgoingEntry.setAccess(part.id(), access), deadline);
    }

    @Override
    public ChangedKeys readChanges(GenerationPart part, ChangeCursor cursor, Deadline deadline) {
        return calls.read(part, deadline, client -> client.readChanges(cursor));
    }

    @Override
    public KeyHashes listHashes(
            GenerationPart part,
            KeyKind kind,
            @Nullable RowId after,
            int limit,
            Deadline deadline) {
        return calls.read(part, deadline, client -> client.listHashes(kind, after, limit));
    }

    @Override
    public void copy(
            CollectionImage source,
            CollectionImage target,
            KeyKind kind,
            List<RowId> keys,
            long version,
            Deadline deadline) {
        copier.copy(source, target, kind, keys, version, deadline);
    }

    @Override
    public boolean buildIndexes(
            GenerationPart part, CollectionImage collection, Deadline deadline) {
        GroupCatalog catalog = calls.onPrimary(part, deadline, ShardClient::listCollections);
        for (OutgoingEntry entry : missingIndexes(part.id(), collection, catalog))
            calls.append(part, entry, deadline);
        return !calls.onPrimary(
                        part,
                        deadline,
                        (node, fence, attempt) ->
                                node.awaitIndex(fence, part.id(), INDEX_WAIT, attempt))
                .building();
    }

    @Override
    public ContentChecksum readChecksum(GenerationPart part, Deadline deadline) {
        return calls.read(part, deadline, GenerationClient::readChecksum);
    }

    /** Returns the entries that give a generation the collection's index and vector fields. */
    private static List<OutgoingEntry> missingIndexes(
            CollectionId id, CollectionImage collection, GroupCatalog catalog) {
        var entries = new ArrayList<OutgoingEntry>();
        RemovedVectors missed = collection.removedVectors().minus(catalog.removedFrom(id));
        if (!missed.isEmpty()) entries.add(OutgoingEntry.removeVectors(id, missed));
        if (!hasIndex(id, collection, catalog)) entries.add(OutgoingEntry.setIndex(id, collection));
        List<VectorField> defined = catalog.vectorFields().getOrDefault(id, List.of());
        for (VectorField field : collection.vectorFields()) {
            if (defined.contains(field)) continue;
            entries.add(
                    OutgoingEntry.defineVectorField(
                            id, field, /* replaceIndex= */ true, PartCalls.newRequestId()));
        }
        return entries;
    }

    private static boolean hasIndex(
            CollectionId id, CollectionImage collection, GroupCatalog catalog) {
        CollectionInfo stored =
                catalog.collections().stream()
                        .filter(info -> info.id().equals(id))
                        .findFirst()
                        .orElse(null);
        if (stored == null) return false;
        IndexMode wanted = collection.indexMode();
        IndexMode actual = stored.indexMode();
        if (wanted == null || actual == null) return wanted == null && actual == null;
        return wanted.text().equals(actual.text())
                && OutgoingEntry.indexParameters(collection, wanted)
                        .equals(catalog.indexParameters().get(id));
    }
}
