package io.lynse.shard.replica;

import io.lynse.error.LynseError;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.CopyState;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.model.Role;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.membership.Situation;
import io.lynse.shard.membership.Standing;
import io.lynse.shard.replication.Answer;
import io.lynse.shard.replication.Effect;
import io.lynse.shard.replication.EpochHistory;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.MemberCore;
import io.lynse.shard.replication.MemberLog;
import io.lynse.shard.replication.MemberReport;
import io.lynse.shard.replication.ReplicationMessage;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.Frame;
import io.lynse.shard.replication.WriteId;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.directory.GivenUp;
import io.lynse.storage.log.LogFailedException;
import io.lynse.storage.log.LogReader;
import io.lynse.storage.snapshot.CopyContents;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Runs the protocol core and executes its effects, in order, on the log, the disk, the network and the metadata. Methods run on the {@link MemberLoop} thread unless they say otherwise. */
final class RunningMember implements MemberLoop.Member, Outgoing.Node {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final Duration HEARD = Duration.ofSeconds(1); // a few heartbeat intervals
    private static final int TICKS_PER_LOOK = 20; // the collections are checked once in this many ticks

    private static final Logger log = LoggerFactory.getLogger(RunningMember.class);

    private final MemberCore core;
    private final MemberLoop loop;
    private final NodeMembership membership;
    private final OwnState own;
    private final LongSupplier nanos;
    private final Requests requests = new Requests();
    private final Outgoings outgoings;
    private final MetadataAsks asks;

    private final LiveCopy copy;
    private int ticks;
    private volatile @Nullable String failure; // null while replication is running
    private volatile @Nullable Fence serves;

    RunningMember(MemberCore core, MemberLoop loop, NodeMembership membership, OwnState own, Peers peers, GroupMetadata metadata, LongSupplier nanos) {
        this.core = core;
        this.loop = loop;
        this.membership = membership;
        this.own = own;
        this.nanos = nanos;
        this.outgoings = new Outgoings(to -> new Outgoing(to, peers, introduction(), this, nanos));
        this.asks = new MetadataAsks(metadata, loop::later, this::on);
        this.copy = new LiveCopy(loop, own.log());
    }

    /** Returns the fence with which a default read is served immediately, or null if there is none. This method is thread-safe. */
    @Nullable Fence serves() {
        return serves;
    }

    /** Processes a view, and returns why it was rejected, or empty if it was not. */
    Optional<String> see(GroupView view, String uri) {
        Optional<String> refusal = Optional.ofNullable(core.refuses(view, uri));
        if (refusal.isEmpty()) asks.seen(view); // a rejected view may name the owners of another cluster, which has its own group of this name
        // Without metadata owners, the primary must not add replicas to the in-sync set, because it could never remove them.
        boolean alone = view.owners().isEmpty();
        GroupView shown = alone ? view.withReplicas(view.replicas().stream().filter(replica -> replica.state() == ReplicaState.ACTIVE).toList()) : view;
        on(new Event.ViewSeen(shown, uri));
        return refusal;
    }

    /** Returns the fatal error that stopped replication until a restart, or null if there is none. This method is thread-safe. */
    @Nullable String failure() {
        return failure;
    }

    /** Returns the member's status. A member with a corrupt collection reports its data as damaged, so that an intact in-sync member is promoted before any data is discarded. A replica that has lost contact with its primary still reports its data as intact, because it may have to take over and lacks only that collection. */
    MemberReport report() {
        MemberReport said = core.report(nanos.getAsLong());
        boolean mayHaveToTakeOver = said.role() == Role.REPLICA && said.silence().compareTo(HEARD) >= 0;
        String damage = said.copy() != CopyState.WHOLE ? null : own.damage();
        return damage == null ? said : said.lacking(damage, mayHaveToTakeOver ? CopyState.WHOLE : CopyState.DAMAGED);
    }

    /** Returns the members that this node cannot reach, as a map from address to reason. */
    Map<String, String> unreached() {
        return outgoings.troubles();
    }

    /** Starts or cancels a switchover. Returns false, and does nothing, if this node is not the primary of the given epoch. */
    boolean handOver(Fence fence, boolean begin) {
        if (!core.situation().leads(fence.epoch())) return false;
        on(new Event.HandOver(begin));
        return true;
    }

    /** Marks the local data for rebuild. Returns false, and does nothing, unless this node is a replica of the given group and epoch. */
    boolean giveUpCopy(Fence fence) {
        Situation now = core.situation();
        Standing.Place place = now.standing().place();
        boolean follows = place != null && place.view().group().equals(fence.group()) && now.standing().seen().equals(fence.epoch()) && now.leading().equals(Epoch.NONE);
        if (follows) on(new Event.CopyDamaged(CopyState.DAMAGED, "an operator requested a rebuild"));
        return follows;
    }

    /** Returns whether this node is a primary with in-sync replicas, any of which could be promoted. */
    boolean leadsOthers() {
        MemberCore.ActiveMembers leading = core.leading();
        return leading != null && leading.counted().size() > 1;
    }

    /** Returns whether this node is a primary whose replicas are all out of sync. */
    boolean leadsAlone() {
        return core.leadsAlone();
    }

    void write(Fence fence, OwnWrite write, @Nullable WriteId id, int frames, long deadlineNanos) {
        if (!copy.isOf(write)) {
            write.answered(new Answer.Refused(new LynseError.Unavailable("this node's data was just replaced by a snapshot from another member", RETRY_AFTER)));
            return;
        }
        long request = requests.add(write::answered, write::forgotten);
        on(new Event.Write(request, fence, id, write, frames, deadlineNanos));
    }

    void read(Fence fence, Event.Consistency consistency, long deadlineNanos, Consumer<Answer> answer, Consumer<String> lost) {
        on(new Event.Read(requests.add(answer, lost), fence, consistency, deadlineNanos));
    }

    void received(MemberImage from, ReplicationMessage message) {
        // On a full disk, appending would block this thread. The frame is dropped instead, and the primary resends it.
        OwnCopy now = copy.now();
        if (message instanceof Frame && (now == null || now.log().isStalled())) return;
        on(new Event.Received(from, message));
        if (message instanceof Ack ack && now != null && now == copy.now() && ack.epoch().equals(core.situation().leading())) {
            now.followers().confirmed(from, ack.durable());
        }
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.Tick) look();
        core.on(event, nanos.getAsLong()).forEach(this::carryOut);
        serves = failure != null ? null : core.serves();
        OwnCopy now = copy.now();
        if (now != null) now.followers().under(core.situation().leading());
        own.refill().keepOnly(failure != null ? null : core.takesFiles());
    }

    /** Polls for the conditions that produce no event. */
    private void look() {
        String reason = own.trouble();
        if (reason != null && failure == null) failed(new IllegalStateException(reason));
        if (ticks++ % TICKS_PER_LOOK == 0) lookAtCollections();
        Lsn first = copy.trimmed();
        if (first != null) on(new Event.Trimmed(first));
    }

    /** Marks the local data for rebuild if a collection is corrupt and this node is in contact with a primary. A primary never does so, even after a restart, because no other member may be left. Its data becomes intact again if an operator drops the collection or restores its files. */
    private void lookAtCollections() {
        String damage = own.damage();
        if (damage != null && core.hears(HEARD, nanos.getAsLong())) on(new Event.CopyDamaged(CopyState.DAMAGED, damage));
    }

    @Override
    public void failed(Throwable cause) {
        if (failure != null) return;
        String reason = String.valueOf(cause.getMessage());
        failure = reason;
        serves = null;
        own.refill().keepOnly(null);
        for (Effect effect : core.on(new Event.DiskFailed(reason), nanos.getAsLong())) {
            if (effect instanceof Effect.Reply || effect instanceof Effect.Note || effect instanceof Effect.StopShipping) carryOut(effect);
        }
        requests.giveUp(reason);
    }

    private void carryOut(Effect effect) {
        switch (effect) {
            case Effect.Persist(Standing standing) -> persist(standing);
            case Effect.Append(Lsn lsn, Epoch epoch, _, var payload, _) -> append(lsn, epoch, (OwnWrite) payload);
            case Effect.Force _ -> copy.log().requestSync();
            case Effect.AppendFrame(Frame frame) -> copy.require().open().take(frame);
            case Effect.Truncate(Lsn from) -> copy.truncate(from);
            case Effect.Apply(Lsn upTo) -> copy.commit(upTo);
            case Effect.Send(var to, var message) -> outgoings.send(to, message);
            case Effect.Ship(var to, var fence, long stream, Lsn from) -> {
                copy.dropHalfEntry(); // a partial entry from an earlier primary is not part of this primary's log
                copy.require().followers().register(to);
                outgoings.ship(to, fence, stream, from);
            }
            case Effect.StopShipping(var to) -> outgoings.stopShipping(to);
            case Effect.Propose(var command) -> asks.ask(place().view().group(), command);
            case Effect.ReadGroup _ -> asks.ask(place().view().group(), null);
            case Effect.Reply(long request, var answer) -> requests.answer(request, answer);
            case Effect.Note note -> note(note);
            case Effect.FetchFiles(var from, var epoch, long stream) -> fetch(from, epoch, stream);
            case Effect.InstallFiles(_, long stream) -> install(stream);
            case Effect.GiveUp(var state, String reason) -> UntilRoom.run(() -> own.giveUp(new GivenUp(state, reason)), loop::pause);
            case Effect.AppendChecksum(Lsn lsn, Epoch epoch) -> {
                copy.appendSum(lsn, epoch);
                outgoings.grown();
            }
            case Effect.Verify(Lsn lsn) -> copy.verify(lsn, own.storage().requestScrub());
        }
    }

    private void fetch(MemberImage from, Epoch epoch, long stream) {
        Fence fence = new Fence(place().view().group(), epoch);
        Consumer<CopyContents> fetched = contents -> loop.event(new Event.FilesFetched(
                epoch, stream, new MemberLog.Found(contents.firstLsn(), new EpochHistory(contents.epochs()), contents.applied(), Map.of(), Map.of())));
        own.refill().fetch(from.uri(), fence, stream, fetched, cause -> loop.later(() -> failed(cause)));
    }

    private void install(long stream) {
        copy.end();
        own.refill().install(stream);
        ReplicatedLog now = own.log();
        if (now == null) throw new IllegalStateException("Cannot open the engine from the installed snapshot: " + own.lost());
        copy.become(now);
    }

    private void persist(Standing standing) {
        Situation now = core.situation();
        UntilRoom.run(() -> membership.become(new Situation(now.self(), standing, now.leading())), loop::pause);
        Standing.Place place = standing.place();
        if (place == null) return;
        List<MemberImage> members = place.view().members();
        outgoings.keepOnly(members);
        OwnCopy kept = copy.now();
        if (kept != null) kept.followers().keepOnly(members);
        if (place.isActive(now.self())) own.refill().level();
    }

    private void append(Lsn lsn, Epoch epoch, OwnWrite write) {
        copy.dropHalfEntry();
        write.append(lsn, epoch);
        outgoings.grown();
    }

    private void note(Effect.Note note) {
        var event = log.atLevel(note.urgent() ? Level.WARN : Level.INFO).addKeyValue("epoch_seen", core.situation().standing().seen());
        (note.whom() == null ? event : event.addKeyValue("member", note.whom())).log(note.what());
    }

    private Standing.Place place() {
        Standing.Place place = core.situation().standing().place();
        if (place == null) throw new IllegalStateException("This node is not a member of any shard group");
        return place;
    }

    private Peers.Introduction introduction() {
        Standing.Place place = place();
        return new Peers.Introduction(place.view().clusterId(), place.view().group(), new MemberImage(place.uri(), core.situation().self()));
    }

    /** Releases resources. Must be called after the loop has stopped. */
    void close() {
        outgoings.close();
        requests.giveUp("the node is stopping");
        if (failure != null) return;
        try {
            copy.dropHalfEntry();
        } catch (LogFailedException full) {
            // The next startup finds the partial entry and drops it.
        }
    }

    // ---- Callbacks from the sender threads

    @Override
    public LogReader read(Lsn from) {
        return copy.log().read(from);
    }

    @Override
    public Lsn committed() {
        return copy.committed();
    }

    @Override
    public void refused(MemberImage by) {
        loop.event(new Event.ConnectionRefused(by));
    }

    @Override
    public void trimmed() {
        loop.later(this::look);
    }

    @Override
    public void damaged(Lsn at, String reason) {
        loop.later(() -> {
            OwnCopy now = copy.now();
            if (now == null || !now.log().passOver(at)) {
                failed(new IllegalStateException(reason));
                return;
            }
            // The entries are already in this node's data files. Only lagging followers need them, and those can fetch a snapshot.
            log.atWarn().addKeyValue("lsn", at).addKeyValue("reason", reason).log("skipped corrupt log entries; followers that need them will be rebuilt from a snapshot");
            look();
        });
    }
}
