package io.lynse.metadata;

import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.CollectionSwitch;
import io.lynse.model.collection.PropertyChange;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A request to change the cluster metadata. {@link Decision#decide} defines when each command is
 * accepted.
 */
public sealed interface Command {

    /** Creates a database. Has no effect if it exists. */
    record CreateDatabase(String database) implements Command {}

    /** Drops a database and its collections. Has no effect if it does not exist. */
    record DropDatabase(String database) implements Command {}

    /**
     * Creates a collection.
     *
     * @param indexMode the initial index, or null for none
     */
    record DeclareCollection(
            CollectionName name, CollectionSpec spec, @Nullable IndexMode indexMode)
            implements Command {}

    /** Creates a collection together with its named vector fields and its properties. */
    record DefineCollection(CollectionName name, CollectionDefinition definition)
            implements Command {}

    record ChangeProperties(CollectionId collection, PropertyChange change) implements Command {}

    /** Declares a hidden generation with this number of shard groups. */
    record StartResharding(CollectionId collection, int shards) implements Command {}

    /**
     * Moves a resharding to a phase. Before the switch, it also gets a new version.
     *
     * @param origin see {@link CollectionImage#origin}
     * @param version the command is rejected if the resharding has another version
     */
    record AdvanceResharding(CollectionId origin, long version, Resharding.Phase next)
            implements Command {}

    /** Ends a complete or cancelled resharding. The unused generation counts as dropped. */
    record FinishResharding(CollectionId origin, long version) implements Command {}

    /** Drops a collection. Has no effect if it does not exist. */
    record DropCollection(CollectionName name) implements Command {}

    /**
     * Sets the dimension of a collection before its first write to any group. Rejected if the
     * collection has a different dimension.
     */
    record FixDimension(CollectionId collection, int dimension) implements Command {}

    /**
     * Sets the index of a collection.
     *
     * @param mode the index mode, or null to remove the index
     */
    record SetIndex(CollectionId collection, @Nullable IndexMode mode, String parameters)
            implements Command {}

    record UpdateDescription(CollectionId collection, String description) implements Command {}

    /** Changes the aliases of a database atomically. */
    record ChangeAliases(AliasChange change) implements Command {}

    /** Makes a hidden collection visible. See {@link LoadRules}. */
    record SwitchCollection(CollectionSwitch change) implements Command {}

    /** Creates a named vector field. Has no effect if it exists with the same settings. */
    record CreateVectorField(CollectionId collection, VectorField field) implements Command {}

    /** Sets the index of a named vector field, and with it the field's metric. */
    record SetVectorFieldIndex(
            CollectionId collection, String field, IndexMode mode, IndexParameters parameters)
            implements Command {}

    /**
     * Records that every member, metadata owner and coordinator supports a format level. Has no
     * effect if the image has that level or a higher one.
     *
     * @param labelRoutingFromMillis becomes {@link ClusterImage#labelRoutingFromMillis} if the
     *     image reaches {@link FormatLevel#LOG_LAYOUT} by this command. If the image reaches {@link
     *     FormatLevel#LONG_SLICES}, the long slices start one day after this time.
     */
    record RaiseFormatLevel(int level, long labelRoutingFromMillis) implements Command {
        public RaiseFormatLevel(int level) {
            this(level, 0);
        }
    }

    /** Raises the next collection id to at least {@code next}. Requires format level 13. */
    record SkipCollectionIds(long next) implements Command {}

    /**
     * Records the log settings. Release 0.2.0 reads the command as a {@link MarkStale} of no
     * member, which increments the same versions and changes nothing else. That release can
     * therefore replay the Raft log after a rollback.
     *
     * @param group any shard group, which must still have the epoch and the version
     */
    record SetLogSettings(LogSettings settings, ShardGroupId group, Epoch epoch, long version)
            implements Command {
        public static SetLogSettings of(LogSettings settings, ClusterImage image) {
            ShardGroupImage first = image.groups().values().iterator().next();
            return new SetLogSettings(settings, first.id(), first.epoch(), first.version());
        }
    }

    /** Permanently allocates {@code count} integer ids, none below {@code atLeast}. */
    record AllocateIds(CollectionId collection, long count, long atLeast) implements Command {}

    /**
     * Adds a shard group of empty nodes. New collections use it, and existing collections keep
     * their routing tables. Has no effect if the group exists with the same members, whatever their
     * current roles.
     */
    record AddGroup(ShardGroupId group, String primary, List<String> replicas) implements Command {
        public AddGroup {
            replicas = List.copyOf(replicas);
        }
    }

    /**
     * Adds a replica, which is stale until the primary reports that it has caught up. Has no effect
     * if it is already a member.
     */
    record AddReplica(ShardGroupId group, String uri) implements Command {}

    /** Permanently removes a replica from its group. Has no effect if it is not a member. */
    record RemoveReplica(ShardGroupId group, String uri) implements Command {}

    /**
     * Changes the address of a member that keeps its disk. Repeating a completed move is not an
     * error.
     *
     * @param member the member as currently recorded
     * @param uri the new address
     * @param expected as in {@link Promote}; a moved primary starts a new epoch
     */
    record MoveMember(
            ShardGroupId group, MemberImage member, String uri, Epoch expected, Epoch seen)
            implements Command {}

    /**
     * Sets, for all groups, the minimum number of in-sync members needed to accept writes. The
     * count includes the primary.
     */
    record SetMinActiveMembers(int minActiveMembers) implements Command {}

    /**
     * Sets the number of members per group in a cluster of equal nodes.
     *
     * @param expected the factor on which the decision was based; the command is rejected if the
     *     cluster has another one, so that a delayed raise never lowers the factor
     */
    record SetReplicationFactor(int expected, int replicationFactor) implements Command {}

    /**
     * Adds a host, or updates its roles, zone or node id. A known host keeps its {@code draining}
     * flag. A new node id at the same name and address means that the disk was wiped.
     */
    record RegisterHost(HostImage host) implements Command {}

    /** Starts or cancels moving all members off a host. */
    record DrainHost(String name, boolean draining) implements Command {}

    /** Removes a host. Rejected while the host runs a member. */
    record ForgetHost(String name) implements Command {}

    /**
     * Adds a stale replica with the next serial on a host.
     *
     * @param host the host's name
     * @param version the group version on which the decision was based; the command is rejected if
     *     the group has another version
     */
    record PlaceReplica(ShardGroupId group, String host, long version) implements Command {}

    /** Makes a cluster that grows add groups until it has this many. */
    record RequestGroups(int groups) implements Command {}

    /**
     * Adds a forming group, whose only member is its primary. If the group exists and is still
     * forming, the command replaces all its members.
     *
     * @param host the name of the primary's host
     * @param version as in {@link PlaceReplica}, or 0 for a group that does not exist
     */
    record PlaceGroup(ShardGroupId group, String host, long version) implements Command {}

    /**
     * Raises the number of open groups, and starts a new primary epoch in the groups that were open
     * before. Has no effect if that many are open.
     *
     * @param fromMillis the first event time at which Loki entries use the new number
     */
    record OpenGroups(int groups, long fromMillis) implements Command {}

    /**
     * Lets this many groups take log events. The first group must have committed an entry in an
     * epoch that started when they were opened, or later.
     */
    record ConfirmGroups(int groups) implements Command {}

    /** A {@link RemoveReplica} that is rejected unless the group still has the given version. */
    record RetireReplica(ShardGroupId group, String uri, long version) implements Command {}

    /** Binds a member's address to the node id first seen there. */
    record BindNode(ShardGroupId group, String uri, NodeId node) implements Command {}

    /**
     * Makes an in-sync member the primary of a new epoch.
     *
     * @param expected the epoch on which the decision was based; the command is rejected if the
     *     group is in another epoch
     * @param seen the highest epoch that the candidate has seen, which the new epoch must exceed
     * @param committed the candidate's committed LSN, which raises the group's floor
     */
    record Promote(
            ShardGroupId group, MemberImage candidate, Epoch expected, Epoch seen, Lsn committed)
            implements Command {
        /** Creates a promotion that leaves the floor unchanged. */
        public Promote(ShardGroupId group, MemberImage candidate, Epoch expected, Epoch seen) {
            this(group, candidate, expected, seen, Lsn.NONE);
        }
    }

    /**
     * A planned {@link Promote}. The old primary has handed over and has every acknowledged write,
     * so it stays in sync.
     */
    record SwitchOver(ShardGroupId group, MemberImage candidate, Epoch expected, Epoch seen)
            implements Command {}

    /**
     * An operator's promotion of a member that is not in sync. Acknowledged writes may be lost. All
     * other members become stale.
     */
    record ForcePromote(ShardGroupId group, MemberImage candidate, Epoch expected, Epoch seen)
            implements Command {}

    /**
     * The primary of {@code epoch} has added a caught-up replica to its in-sync set. The command is
     * accepted only if the group still has the given version. At most one of two concurrent
     * commands takes effect, and a delayed command never does (rule 2 in
     * docs/internals/replication.md).
     */
    record MarkActive(ShardGroupId group, MemberImage member, Epoch epoch, long version)
            implements Command {}

    /**
     * The primary of {@code epoch} asks to remove a member from the in-sync set. The version is
     * checked as for {@link MarkActive}, and incremented even if the member is already stale.
     *
     * @param committed the primary's committed LSN, which raises the group's floor
     */
    record MarkStale(
            ShardGroupId group, MemberImage member, Epoch epoch, long version, Lsn committed)
            implements Command {
        /** Creates a command that leaves the floor unchanged. */
        public MarkStale(ShardGroupId group, MemberImage member, Epoch epoch, long version) {
            this(group, member, epoch, version, Lsn.NONE);
        }
    }

    /**
     * Takes over the lease if its epoch and renewal count are still as observed. Checking only the
     * epoch could take over a lease that was just renewed.
     */
    record AcquireLease(LeaseImage.Holder holder, LeaseEpoch seen, long renewalsSeen)
            implements Command {}

    record RenewLease(LeaseImage.Holder holder, LeaseEpoch epoch) implements Command {}

    /** Releases the lease, so that the next coordinator need not wait for it to expire. */
    record ReleaseLease(LeaseImage.Holder holder, LeaseEpoch epoch) implements Command {}

    /**
     * A coordinator's periodic heartbeat. The first announcement adds the coordinator at the end of
     * the list.
     */
    record AnnounceCoordinator(LeaseImage.Holder process, String uri, int formatLevel)
            implements Command {
        /** Creates the announcement of a coordinator that reports no format level. */
        public AnnounceCoordinator(LeaseImage.Holder process, String uri) {
            this(process, uri, FormatLevel.VECTORS.number());
        }
    }

    /**
     * Removes a coordinator that has stopped or has been unresponsive for a long time.
     *
     * @param announcements the observed announcement count; the command is rejected if the
     *     coordinator has announced itself since
     */
    record RetireCoordinator(LeaseImage.Holder process, long announcements) implements Command {}

    /**
     * A command of the leading coordinator, fenced by its lease epoch. Rejected if the lease has
     * changed hands since.
     */
    record UnderLease(LeaseEpoch lease, Command command) implements Command {
        public UnderLease {
            if (command instanceof UnderLease) {
                throw new IllegalArgumentException(
                        "a lease-fenced command cannot wrap another one");
            }
        }
    }
}
