package io.lynse.coordinator.owners;

import io.lynse.coordinator.shardclient.AllAtOnce;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.OwnerClient;
import io.lynse.coordinator.shardclient.OwnerState;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MemberImage;
import io.lynse.model.Deadline;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls all nodes and reports the status of the metadata owners. On the leader, it also applies the repair that {@link OwnerRepair} proposes. Operator changes go through this class too, so only one change runs at a time. */
public final class OwnerKeeper implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(OwnerKeeper.class);
    private static final Duration ASK = Duration.ofSeconds(2);

    /** Allows time for a new owner to receive the full image before it can vote. */
    private static final Duration CHANGE = Duration.ofSeconds(30);

    private final Supplier<ClusterImage> image;
    private final List<NodeAddress> configured;
    private final List<NodeAddress> others;
    private final Function<NodeAddress, OwnerClient> clients;
    private final Supplier<Optional<LeaseEpoch>> leads;
    private final Duration interval;
    private final ReentrantLock changing = new ReentrantLock();
    private @Nullable Thread looking;
    private volatile boolean closed;
    private volatile @Nullable Committed known;
    private volatile OwnersStatus status = OwnersStatus.UNKNOWN;
    private OwnersStatus told = OwnersStatus.UNKNOWN; // the last logged status; guarded by changeLock

    /**
     * Creates the controller.
     *
     * @param image supplies the latest local image
     * @param configured the owners in the configuration, which are preferred when one must be added
     * @param others the configured nodes, including those that have not joined a group yet
     * @param leads supplies the current lease epoch, or empty if this coordinator is not the leader
     * @param interval the poll interval
     */
    public OwnerKeeper(
            Supplier<ClusterImage> image, List<NodeAddress> configured, List<NodeAddress> others, Function<NodeAddress, OwnerClient> clients,
            Supplier<Optional<LeaseEpoch>> leads, Duration interval) {
        this.image = image;
        this.configured = List.copyOf(configured);
        this.others = List.copyOf(others);
        this.clients = clients;
        this.leads = leads;
        this.interval = interval;
    }

    public synchronized void start() {
        looking = Thread.ofVirtual().name("metadata-owners").start(this::keep);
    }

    public OwnersStatus status() {
        return status;
    }

    /**
     * Makes the given nodes the metadata owners.
     *
     * @return the status after the change
     * @throws LynseException InvalidArgument or Conflict if nothing was changed. Unavailable or OutcomeUnknown if the change may be partly applied, in which case a retry resumes it. Also Unavailable if another change runs until the deadline.
     */
    public OwnersStatus change(List<NodeAddress> owners, Deadline deadline) {
        requireLead();
        begin(deadline);
        try {
            LeaseEpoch lease = requireLead(); // the lease may have been lost while waiting for the lock
            Look look = look();
            Committed now = look.now();
            if (now == null) throw new LynseException(new LynseError.Unavailable("no metadata owner responds", ASK));
            make(OwnerChoice.of(owners, now, nodes(), look.heard()), lease, deadline);
            look();
            return status;
        } finally {
            changing.unlock();
        }
    }

    private LeaseEpoch requireLead() {
        return leads.get().orElseThrow(() -> new LynseException(new LynseError.Unavailable("no active coordinator leader is available", ASK)));
    }

    /** Acquires the change lock, or fails at the deadline. */
    private void begin(Deadline deadline) {
        try {
            if (changing.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) return;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        throw new LynseException(new LynseError.Unavailable("another change of the metadata owners is in progress", ASK));
    }

    private void keep() {
        while (!closed) {
            try {
                Thread.sleep(interval);
                if (changing.tryLock()) lookAndMend();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                return;
            } catch (LynseException failed) {
                log.atWarn().addKeyValue("reason", failed.error().message()).log("failed to repair the metadata owners; will retry");
            } catch (RuntimeException failed) {
                // This thread must survive, or a lost disk would go unreported and unrepaired.
                log.atError().setCause(failed).log("unexpected error in metadata owner controller");
            }
        }
    }

    private void lookAndMend() {
        try {
            Optional<LeaseEpoch> lease = leads.get(); // read before polling, so that an observation is never acted on in a later lease epoch
            OwnerChange change = look().finding().change();
            if (change == null || lease.isEmpty()) return;
            log.atWarn().addKeyValue("owners", change.expected()).addKeyValue("next", change.wanted()).log("repairing the metadata owners");
            make(change, lease.get(), Deadline.after(CHANGE));
            look();
        } finally {
            changing.unlock();
        }
    }

    private record Look(@Nullable Committed now, Map<String, OwnerState> heard, OwnerRepair.Finding finding) {}

    private Look look() {
        Set<NodeAddress> nodes = nodes();
        Map<String, OwnerState> heard = ask(nodes);
        Committed now = Committed.newest(image.get().clusterId(), heard.values()).orElse(known);
        if (now == null) {
            status = new OwnersStatus(List.of(), List.of(new Problem(ProblemCode.METADATA_NO_QUORUM, "no metadata owner responds")), List.of());
            return new Look(null, heard, new OwnerRepair.Finding(status.troubles(), null));
        }
        known = now;
        OwnerRepair.Finding finding = OwnerRepair.decide(now, heard, nodes.stream().map(NodeAddress::grpcAddress).toList());
        status = OwnersStatus.of(now, finding.troubles(), heard, configured, address -> nodes.stream().filter(node -> node.grpcAddress().equals(address)).findFirst().orElse(null));
        tell(status);
        return new Look(now, heard, finding);
    }

    private void tell(OwnersStatus now) {
        OwnersStatus before = told;
        told = now;
        if (!now.troubles().equals(before.troubles())) {
            if (now.degraded()) log.atWarn().addKeyValue("reasons", now.troubles().stream().map(Problem::message).toList()).log("cluster metadata is degraded");
            else log.atInfo().log("all metadata owners are healthy again");
        }
        if (!now.warnings().equals(before.warnings())) now.warnings().forEach(log::warn);
    }

    private Set<NodeAddress> nodes() {
        var nodes = new LinkedHashSet<>(configured);
        nodes.addAll(others);
        image.get().groups().values().stream().flatMap(group -> group.members().stream()).map(MemberImage::uri).map(NodeAddress::parse).forEach(nodes::add);
        return nodes;
    }

    private Map<String, OwnerState> ask(Set<NodeAddress> nodes) {
        Deadline deadline = Deadline.after(ASK);
        Map<NodeAddress, @Nullable OwnerState> answers = AllAtOnce.ask(nodes, node -> ask(node, deadline));
        var heard = new LinkedHashMap<String, OwnerState>();
        answers.forEach((node, state) -> {
            if (state != null) heard.put(node.grpcAddress(), state);
        });
        return heard;
    }

    private @Nullable OwnerState ask(NodeAddress node, Deadline deadline) {
        try {
            return clients.apply(node).describe(deadline);
        } catch (LynseException silent) {
            return null;
        }
    }

    private void make(OwnerChange change, LeaseEpoch lease, Deadline deadline) {
        Set<NodeAddress> nodes = nodes();
        for (OwnerState.Owner newcomer : change.joining()) at(newcomer, nodes).join(change.group(), List.of(), deadline.atMost(ASK));
        LynseException failed = null;
        for (OwnerState.Owner owner : change.asked()) {
            try {
                at(owner, nodes).change(change.expected(), change.wanted(), lease, deadline);
                return;
            } catch (LynseException next) {
                // A later owner may see the change half applied. Report the first error, unless the change may still complete.
                if (next.error() instanceof LynseError.OutcomeUnknown) throw next;
                if (!(next.error() instanceof LynseError.Unavailable)) throw failed != null ? failed : next;
                if (failed == null) failed = next;
            }
        }
        throw failed != null ? failed : new LynseException(new LynseError.Unavailable("no metadata owner is known", ASK));
    }

    private OwnerClient at(OwnerState.Owner owner, Set<NodeAddress> nodes) {
        return nodes.stream().filter(node -> node.grpcAddress().equals(owner.address())).findFirst().map(clients)
                .orElseThrow(() -> new LynseException(new LynseError.Unavailable("the metadata owner at " + owner.address() + " is not a known node of this cluster", ASK)));
    }

    @Override
    public synchronized void close() throws InterruptedException {
        closed = true;
        if (looking == null) return;
        looking.interrupt();
        looking.join();
    }
}
