package io.lynse.shard.metadata;

import io.lynse.error.IoErrors;
import io.lynse.wire.v1.Owner;

import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The current leader as known to this node's Raft server. */
final class KnownLeader implements LeaderMonitor.LocalRaft {

    private static final Logger log = LoggerFactory.getLogger(KnownLeader.class);

    private final RaftServer raft;

    KnownLeader(RaftServer raft) {
        this.raft = raft;
    }

    @Override
    public Optional<LeaderMonitor.FollowerState> followerState() {
        var groups = raft.getGroupIds().iterator();
        if (!groups.hasNext()) return Optional.empty();
        RaftGroupId group = groups.next();
        try {
            RaftServer.Division division = raft.getDivision(group);
            var info = division.getInfo();
            TermIndex last = division.getRaftLog().getLastEntryTermIndex();
            List<Owner> owners = MetadataOwner.owners(division);
            if (!info.isFollower() || info.getLeaderId() == null || last == null) {
                return Optional.empty();
            }
            String leader = info.getLeaderId().toString();
            return owners.stream()
                    .filter(owner -> owner.getNodeId().equals(leader))
                    .findFirst()
                    .map(owner ->
                            new LeaderMonitor.FollowerState(
                                    group.getUuid(),
                                    info.getCurrentTerm(),
                                    owner,
                                    owners,
                                    new FastElectionPolicy.LogEnd(
                                            last.getTerm(), last.getIndex())));
        } catch (IOException
                | RuntimeException transientFailure) { // the Raft group is starting or stopping
            return Optional.empty();
        }
    }

    /**
     * Starts an election by sending the local server the message that a departing leader would
     * send. The normal voting rules still apply, so only an up-to-date log can win.
     */
    @Override
    public void startElection(LeaderMonitor.FollowerState state) {
        var header =
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8(state.leader().getNodeId()))
                        .setReplyId(raft.getId().toByteString())
                        .setRaftGroupId(
                                RaftGroupIdProto.newBuilder()
                                        .setId(RaftGroupId.valueOf(state.group()).toByteString()));
        try {
            raft.startLeaderElection(
                    StartLeaderElectionRequestProto.newBuilder()
                            .setServerRequest(header)
                            .setLeaderLastEntry(
                                    TermIndex.valueOf(state.logEnd().term(), state.logEnd().index())
                                            .toProto())
                            .build());
        } catch (IOException | RuntimeException failure) {
            log.atInfo()
                    .addKeyValue("reason", IoErrors.describe(failure))
                    .log(
                            "could not start an immediate election; waiting for the Raft election"
                                    + " timeout");
        }
    }
}
