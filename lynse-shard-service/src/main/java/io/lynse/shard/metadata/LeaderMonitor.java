package io.lynse.shard.metadata;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lynse.net.TcpProbe;
import io.lynse.shard.metadata.raft.OwnerChannels;
import io.lynse.task.PeriodicTask;
import io.lynse.wire.v1.MetadataOwnerGrpc;
import io.lynse.wire.v1.MissesLeaderReply;
import io.lynse.wire.v1.MissesLeaderRequest;
import io.lynse.wire.v1.Owner;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Starts an election as soon as the Raft leader is known to be down, and keeps the channels to the
 * other owners open.
 *
 * <p>If the channel to the leader breaks and a new connection is refused, the leader's process is
 * gone. The monitor then asks the other owners whether their connections are refused too, and
 * {@link FastElectionPolicy} decides which owner becomes a candidate. An owner does this at most
 * once per term.
 */
final class LeaderMonitor implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(LeaderMonitor.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration LEADER_LOST_INTERVAL = Duration.ofMillis(50);
    // A channel that breaks ends this pause.
    private static final Duration ALL_CONNECTED_INTERVAL = Duration.ofSeconds(2);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(500);

    /** Access to the local Raft server. */
    interface LocalRaft {
        /** Returns this node's state as a follower, or empty if it follows no leader. */
        Optional<FollowerState> followerState();

        /** Starts an election without waiting for the election timeout. */
        void startElection(FollowerState state);
    }

    /**
     * The state of a Raft follower.
     *
     * @param owners all owners of the group
     * @param logEnd the end of the local log
     */
    record FollowerState(
            UUID group,
            long term,
            Owner leader,
            List<Owner> owners,
            FastElectionPolicy.LogEnd logEnd) {}

    private final String self;
    private final LocalRaft raft;
    private final OwnerChannels channels;
    private Duration pause = POLL_INTERVAL;
    private final PeriodicTask task = new PeriodicTask("metadata-leader", () -> pause, this::poll);
    private long lastElectionTerm = -1;

    LeaderMonitor(String self, LocalRaft raft, OwnerChannels channels) {
        this.self = self;
        this.raft = raft;
        this.channels = channels;
        task.start();
    }

    private void poll() {
        pause = POLL_INTERVAL;
        raft.followerState().ifPresent(this::checkLeader);
    }

    private void checkLeader(FollowerState state) {
        boolean reached = false;
        boolean allConnected = true;
        // Keep all channels connected, because a candidate needs them immediately.
        for (Owner owner : others(state)) {
            boolean connected = channels.ensureConnected(owner.getAddress());
            if (owner.equals(state.leader())) reached = connected;
            if (connected) channels.whenDisconnected(owner.getAddress(), task::wake);
            allConnected &= connected;
        }
        if (allConnected) pause = ALL_CONNECTED_INTERVAL;
        if (!reached) pause = LEADER_LOST_INTERVAL;
        if (reached || state.term() == lastElectionTerm) return;
        if (!isConnectionRefused(state.leader().getAddress())) return;
        Map<String, FastElectionPolicy.PeerReport> reports = queryPeers(state);
        switch (FastElectionPolicy.decide(
                self,
                state.logEnd(),
                state.leader().getNodeId(),
                state.owners().stream().map(Owner::getNodeId).toList(),
                reports)) {
            case START_ELECTION -> {
                lastElectionTerm = state.term();
                log.atInfo()
                        .addKeyValue("leader", state.leader().getNodeId())
                        .addKeyValue("term", state.term())
                        .log(
                                "metadata leader refuses connections; starting an election"
                                        + " immediately");
                raft.startElection(state);
            }
            case DEFER_TO_PEER, WAIT -> {}
        }
    }

    private List<Owner> others(FollowerState state) {
        return state.owners().stream().filter(owner -> !owner.getNodeId().equals(self)).toList();
    }

    /**
     * Reports to another owner whether the leader refuses connections from this owner too. Blocks
     * briefly.
     */
    MissesLeaderReply leaderStatus(MissesLeaderRequest request) {
        var out = MissesLeaderReply.newBuilder();
        raft.followerState()
                .filter(state ->
                        state.group().toString().equals(request.getGroupId())
                                && state.term() == request.getTerm()
                                && state.leader().getNodeId().equals(request.getLeaderId())
                                && isConnectionRefused(state.leader().getAddress()))
                .ifPresent(state ->
                        out.setMissed(true)
                                .setLastTerm(state.logEnd().term())
                                .setLastIndex(state.logEnd().index()));
        return out.build();
    }

    /**
     * Returns whether a TCP connection to an address is refused.
     *
     * @param address {@code host:port}
     */
    static boolean isConnectionRefused(String address) {
        int colon = address.lastIndexOf(':');
        return TcpProbe.isRefused(
                address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    /**
     * Queries the other owners in parallel, so that an unresponsive one does not delay the rest.
     */
    private Map<String, FastElectionPolicy.PeerReport> queryPeers(FollowerState state) {
        var request =
                MissesLeaderRequest.newBuilder()
                        .setGroupId(state.group().toString())
                        .setLeaderId(state.leader().getNodeId())
                        .setTerm(state.term())
                        .build();
        var responses = new HashMap<String, CompletableFuture<MissesLeaderReply>>();
        for (Owner owner : others(state)) {
            if (owner.equals(state.leader())) continue;
            var future = new CompletableFuture<MissesLeaderReply>();
            responses.put(owner.getNodeId(), future);
            MetadataOwnerGrpc.newStub(channels.channelTo(owner.getAddress()))
                    .withDeadlineAfter(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .missesLeader(request, completing(future));
        }
        var reports = new HashMap<String, FastElectionPolicy.PeerReport>();
        responses.forEach((owner, future) ->
                awaitReply(future)
                        .ifPresent(response ->
                                reports.put(
                                        owner,
                                        new FastElectionPolicy.PeerReport(
                                                response.getMissed(),
                                                new FastElectionPolicy.LogEnd(
                                                        response.getLastTerm(),
                                                        response.getLastIndex())))));
        return reports;
    }

    private static Optional<MissesLeaderReply> awaitReply(
            CompletableFuture<MissesLeaderReply> future) {
        try {
            return Optional.of(future.get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException unresponsive) {
            return Optional.empty();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private static <T> StreamObserver<T> completing(CompletableFuture<T> future) {
        return new StreamObserver<>() {
            @Override
            public void onNext(T response) {
                future.complete(response);
            }

            @Override
            public void onError(Throwable failed) {
                future.completeExceptionally(failed);
            }

            @Override
            public void onCompleted() {
                // Has no effect if a response arrived.
                future.completeExceptionally(
                        Status.INTERNAL.withDescription("no response").asException());
            }
        };
    }

    @Override
    public void close() {
        task.close();
    }
}
