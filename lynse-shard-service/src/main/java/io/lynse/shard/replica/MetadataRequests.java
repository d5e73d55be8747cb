package io.lynse.shard.replica;

import io.lynse.metadata.Command;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.replication.Event;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.function.Consumer;

/**
 * Sends the primary's requests to the metadata, one at a time. Of the requests made in the
 * meantime, only the latest is kept, because the protocol repeats any request that it still needs.
 *
 * <p>Confined to the member loop.
 */
final class MetadataRequests {

    /**
     * A request to the metadata.
     *
     * @param command the command, or null to only read the group
     */
    private record Request(ShardGroupId group, @Nullable Command command) {}

    private static final Logger log = LoggerFactory.getLogger(MetadataRequests.class);

    private final GroupMetadata metadata;
    private final Consumer<Runnable> loop;
    private final Consumer<Event> events;
    private String clusterId = "";
    private List<String> owners = List.of();
    private @Nullable Request next;
    private boolean inFlight;
    private String lastFailure = "";

    /**
     * Creates the sender.
     *
     * @param loop runs a task on the member loop
     */
    MetadataRequests(GroupMetadata metadata, Consumer<Runnable> loop, Consumer<Event> events) {
        this.metadata = metadata;
        this.loop = loop;
        this.events = events;
    }

    /**
     * Takes the metadata owners from a view. Owners change independently of the group, so even an
     * otherwise unchanged view can update them.
     */
    void updateOwners(GroupView view) {
        if (view.owners().isEmpty()) return;
        clusterId = view.clusterId();
        owners = view.owners();
    }

    void submit(ShardGroupId group, @Nullable Command command) {
        next = new Request(group, command);
        if (!inFlight) sendNext();
    }

    private void sendNext() {
        Request request = next;
        next = null;
        if (request == null) return;
        inFlight = true;
        metadata.submitAndRead(clusterId, owners, request.group(), request.command())
                .whenComplete(
                        (group, failure) -> loop.accept(() -> onResponse(request, group, failure)));
    }

    private void onResponse(
            Request request, @Nullable ShardGroupImage group, @Nullable Throwable failure) {
        inFlight = false;
        // A slow proposal is repeated in the meantime. Once it is decided, the repetition would
        // only
        // add a rejected entry to the Raft log.
        if (group != null && request.command() != null && request.equals(next)) next = null;
        logNewFailure(failure == null ? "" : String.valueOf(failure.getMessage()));
        events.accept(group == null ? new Event.GroupUnknown() : new Event.GroupRead(group));
        if (!inFlight) sendNext();
    }

    private void logNewFailure(String reason) {
        if (!reason.isEmpty() && !reason.equals(lastFailure)) {
            log.atWarn()
                    .addKeyValue("owners", owners)
                    .addKeyValue("reason", reason)
                    .log("metadata request failed");
        }
        lastFailure = reason;
    }
}
