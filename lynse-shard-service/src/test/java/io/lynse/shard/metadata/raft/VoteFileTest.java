package io.lynse.shard.metadata.raft;

import static org.assertj.core.api.Assertions.assertThatIOException;

import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;

/** An fsync of a missing directory fails, which shows whether one was attempted. */
class VoteFileTest {
    private static final RaftRpcRequestProto HEADER =
            RaftRpcRequestProto.newBuilder()
                    .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RaftGroupId.randomId()))
                    .build();

    @TempDir Path directory;

    @Test
    void aVoteIsSyncedButAPreVoteIsNot() throws IOException {
        RaftServer server = storingIn(RaftServer.class, directory.resolve("missing"));
        var vote = RequestVoteRequestProto.newBuilder().setServerRequest(HEADER);

        assertThatIOException().isThrownBy(() -> VoteFile.syncVote(server, vote.build()));
        VoteFile.syncVote(server, vote.setPreVote(true).build());
    }

    @Test
    void eachTermIsSyncedUntilThatSucceeds() throws IOException {
        Path current = Files.createDirectory(directory.resolve("current"));
        RaftServer server = storingIn(RaftServer.class, current);
        var file = new VoteFile();
        file.syncTerm(server, HEADER, 1);
        Files.delete(current);

        file.syncTerm(server, HEADER, 1);
        assertThatIOException().isThrownBy(() -> file.syncTerm(server, HEADER, 2));
        assertThatIOException().isThrownBy(() -> file.syncTerm(server, HEADER, 2));
    }

    /** Returns a fake whose chain of getters ends at the directory. */
    private static <T> T storingIn(Class<T> type, Path current) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, _) ->
                                method.getName().equals("getCurrentDir")
                                        ? current.toFile()
                                        : storingIn(method.getReturnType(), current)));
    }
}
