package io.lynse.coordinator.restore;

import io.lynse.coordinator.collection.IncompleteShards;
import io.lynse.coordinator.restore.GroupRestore.RestoreContext;
import io.lynse.coordinator.shardclient.control.GroupCatalog;
import io.lynse.coordinator.shardclient.data.GroupFence;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Resharding;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Adds to the metadata what only a restored group knows. A stored image can predate the first write
 * of a collection, which fixes its dimension, and the creation or removal of a vector field. Any
 * coordinator can repeat this step, so it survives a change of leader.
 */
public final class RestoredCatalog {
    private static final Logger log = LoggerFactory.getLogger(RestoredCatalog.class);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private RestoredCatalog() {}

    /**
     * Returns once the metadata describes the group's collections.
     *
     * @param fieldsDeadline after this time, a vector field that cannot be created is only logged,
     *     because the rows are usable without it. The wait for the repair of shards ends too.
     * @throws LynseException if the step must be repeated, for example because only the leader can
     *     create a field
     */
    static void adopt(RestoreContext context, ShardGroupImage group, Deadline fieldsDeadline) {
        GroupCatalog catalog =
                context.shards()
                        .at(group.primary().uri())
                        .listCollections(
                                new GroupFence(group.id(), group.epoch()),
                                Deadline.after(CALL_TIMEOUT));
        ClusterImage image = context.authority().confirmedImage(Deadline.after(CALL_TIMEOUT));
        if ((hasOutdatedAccess(image, catalog) || awaitsRepair(image, group, catalog))
                && !fieldsDeadline.passed()) {
            throw new LynseException(
                    new LynseError.Unavailable(
                            "shard group " + group.id() + " still has shards from before a switch",
                            CALL_TIMEOUT));
        }
        for (CollectionInfo stored : catalog.collections()) {
            if (stored.dimension() > 0
                    && image.collection(stored.id())
                            .filter(known -> known.dimension() == 0)
                            .isPresent()) {
                context.authority()
                        .propose(
                                new Command.FixDimension(stored.id(), stored.dimension()),
                                Deadline.after(CALL_TIMEOUT));
            }
        }
        try {
            for (Command.ChangeProperties command : missingRemovals(image, catalog)) {
                context.gate()
                        .adoptRestoredLevel(
                                FormatLevel.VECTOR_STORAGE,
                                group.id(),
                                Deadline.after(CALL_TIMEOUT));
                context.commands().propose(command, Deadline.after(CALL_TIMEOUT));
            }
            for (Command.CreateVectorField command : missingVectorFields(image, catalog)) {
                context.gate()
                        .requireForCommands(
                                command.field().formatLevel(),
                                Set.of(group.id()),
                                Deadline.after(CALL_TIMEOUT));
                context.commands().propose(command, Deadline.after(CALL_TIMEOUT));
            }
        } catch (LynseException failed) {
            if (!fieldsDeadline.passed() && !(failed.error() instanceof LynseError.Conflict))
                throw failed;
            log.atWarn()
                    .addKeyValue("group", group.id())
                    .addKeyValue("reason", failed.getMessage())
                    .log("restored vector fields are missing from the metadata; create them again");
        }
    }

    /** Returns whether the leader may be copying an incomplete shard again. */
    private static boolean awaitsRepair(
            ClusterImage image, ShardGroupImage group, GroupCatalog catalog) {
        return IncompleteShards.in(image, group.id(), catalog).stream()
                .map(CollectionImage::resharding)
                .anyMatch(resharding -> resharding != null && resharding.isSwitched());
    }

    /** Returns whether a replaced or an incomplete shard would still accept a write. */
    public static boolean hasOutdatedAccess(ClusterImage image, GroupCatalog catalog) {
        for (CollectionImage collection : image.collections().values()) {
            if (IncompleteShards.mustClose(
                    collection, collection.id(), catalog.accessOf(collection.id()))) return true;
            Resharding resharding = collection.resharding();
            if (resharding != null
                    && resharding.isSwitched()
                    && catalog.accessOf(resharding.source().id()).acceptsWrites()) return true;
        }
        return false;
    }

    /** Returns the commands that create the group's fields that the image lacks. */
    static List<Command.CreateVectorField> missingVectorFields(
            ClusterImage image, GroupCatalog catalog) {
        var commands = new ArrayList<Command.CreateVectorField>();
        for (CollectionImage collection : image.collections().values()) {
            for (VectorField field :
                    catalog.vectorFields().getOrDefault(collection.id(), List.of())) {
                if (collection.vectorField(field.name()).isEmpty()
                        && !collection.removedVectors().hasField(field.name()))
                    commands.add(new Command.CreateVectorField(collection.id(), field));
            }
        }
        return commands;
    }

    /** Returns the commands that remove the vectors that only the group has removed. */
    static List<Command.ChangeProperties> missingRemovals(
            ClusterImage image, GroupCatalog catalog) {
        var commands = new ArrayList<Command.ChangeProperties>();
        for (CollectionImage collection : image.collections().values()) {
            RemovedVectors missing =
                    catalog.removedFrom(collection.id()).minus(collection.removedVectors());
            if (!missing.isEmpty())
                commands.add(new Command.ChangeProperties(collection.id(), missing.removal()));
        }
        return commands;
    }
}
