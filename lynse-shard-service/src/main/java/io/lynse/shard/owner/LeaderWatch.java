package io.lynse.shard.owner;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lynse.http.net.Knock;
import io.lynse.shard.owner.raft.OwnerLines;
import io.lynse.wire.v1.MetadataOwnerGrpc;
import io.lynse.wire.v1.MissesLeaderReply;
import io.lynse.wire.v1.MissesLeaderRequest;
import io.lynse.wire.v1.Owner;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as the Raft leader is known to be down, and keeps the channels to the other owners open.
 *
 * <p>If the channel to the leader breaks and a new connection is refused, the leader's process is gone. The monitor then asks the other owners whether their connections are refused too, and {@link Succession} decides which owner becomes a candidate. An owner does this at most once per term.
 */
final class LeaderWatch implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(LeaderWatch.class);
    private static final Duration LOOK = Duration.ofMillis(50);
    private static final Duration ANSWER = Duration.ofMillis(500);

    /** Access to the local Raft server. */
    interface Raft {
        /** Returns this node's state as a follower, or empty if it follows no leader. */
        Optional<Led> led();

        /** Starts an election without waiting for the election timeout. */
        void stand(Led led);
    }

    /**
     * The state of a Raft follower.
     *
     * @param owners all owners of the group
     * @param end the end of the local log
     */
    record Led(UUID group, long term, Owner leader, List<Owner> owners, Succession.End end) {}

    private final String self;
    private final Raft raft;
    private final OwnerLines lines;
    private final Thread watching;
    private volatile boolean closed;
    private long stoodInTerm = -1;

    LeaderWatch(String self, Raft raft, OwnerLines lines) {
        this.self = self;
        this.raft = raft;
        this.lines = lines;
        this.watching = Thread.ofVirtual().name("metadata-leader").start(this::watch);
    }

    private void watch() {
        try {
            while (!closed) {
                Thread.sleep(LOOK);
                try {
                    raft.led().ifPresent(this::look);
                } catch (RuntimeException again) {
                    log.atWarn().setCause(again).log("failed to check the metadata leader");
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void look(Led led) {
        boolean reached = false;
        for (Owner owner : others(led)) { // keep all channels connected, because a candidate needs them immediately
            boolean stands = lines.stands(owner.getAddress());
            if (owner.equals(led.leader())) reached = stands;
        }
        if (reached || led.term() == stoodInTerm) return;
        if (!refuses(led.leader().getAddress())) return;
        Map<String, Succession.Word> words = ask(led);
        switch (Succession.decide(self, led.end(), led.leader().getNodeId(), led.owners().stream().map(Owner::getNodeId).toList(), words)) {
            case STAND -> {
                stoodInTerm = led.term();
                log.atInfo().addKeyValue("leader", led.leader().getNodeId()).addKeyValue("term", led.term()).log("metadata leader refuses connections; starting an election immediately");
                raft.stand(led);
            }
            case LEAVE_TO_ANOTHER, WAIT -> {}
        }
    }

    private List<Owner> others(Led led) {
        return led.owners().stream().filter(owner -> !owner.getNodeId().equals(self)).toList();
    }

    /** Reports to another owner whether the leader refuses connections from this owner too. Blocks briefly. */
    MissesLeaderReply word(MissesLeaderRequest asked) {
        var out = MissesLeaderReply.newBuilder();
        raft.led().filter(led -> led.group().toString().equals(asked.getGroupId()) && led.term() == asked.getTerm()
                && led.leader().getNodeId().equals(asked.getLeaderId()) && refuses(led.leader().getAddress()))
                .ifPresent(led -> out.setMissed(true).setLastTerm(led.end().term()).setLastIndex(led.end().index()));
        return out.build();
    }

    /**
     * Returns whether a TCP connection to an address is refused.
     *
     * @param address {@code host:port}
     */
    static boolean refuses(String address) {
        int colon = address.lastIndexOf(':');
        return Knock.isRefused(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    /** Queries the other owners in parallel, so that an unresponsive one does not delay the rest. */
    private Map<String, Succession.Word> ask(Led led) {
        var request = MissesLeaderRequest.newBuilder().setGroupId(led.group().toString()).setLeaderId(led.leader().getNodeId()).setTerm(led.term()).build();
        var answers = new HashMap<String, CompletableFuture<MissesLeaderReply>>();
        for (Owner owner : others(led)) {
            if (owner.equals(led.leader())) continue;
            var answer = new CompletableFuture<MissesLeaderReply>();
            answers.put(owner.getNodeId(), answer);
            MetadataOwnerGrpc.newStub(lines.to(owner.getAddress())).withDeadlineAfter(ANSWER.toMillis(), TimeUnit.MILLISECONDS).missesLeader(request, completing(answer));
        }
        var words = new HashMap<String, Succession.Word>();
        answers.forEach((owner, answer) -> reply(answer).ifPresent(
                word -> words.put(owner, new Succession.Word(word.getMissed(), new Succession.End(word.getLastTerm(), word.getLastIndex())))));
        return words;
    }

    private static Optional<MissesLeaderReply> reply(CompletableFuture<MissesLeaderReply> answer) {
        try {
            return Optional.of(answer.get(ANSWER.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException silent) {
            return Optional.empty();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private static <T> StreamObserver<T> completing(CompletableFuture<T> answer) {
        return new StreamObserver<>() {
            @Override
            public void onNext(T reply) {
                answer.complete(reply);
            }

            @Override
            public void onError(Throwable failed) {
                answer.completeExceptionally(failed);
            }

            @Override
            public void onCompleted() {
                answer.completeExceptionally(Status.INTERNAL.withDescription("no response").asException()); // has no effect if a response arrived
            }
        };
    }

    @Override
    public void close() {
        closed = true;
        watching.interrupt();
    }
}
