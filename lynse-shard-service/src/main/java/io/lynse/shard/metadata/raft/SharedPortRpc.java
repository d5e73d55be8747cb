package io.lynse.shard.metadata.raft;

import com.google.protobuf.UnsafeByteOperations;

import io.lynse.wire.v1.RaftMessage;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;

import java.util.function.UnaryOperator;

/**
 * An Apache Ratis transport that shares the node's existing gRPC server. {@link RaftInbound} is a
 * service of that server, and {@link RaftOutbound} calls through {@link OwnerChannels}. Ratis
 * instantiates a transport by class name, so its dependencies are passed in the Ratis parameters.
 */
public final class SharedPortRpc implements RpcType {

    private static final String LINK = "lynse.raft.link";

    /**
     * The node's objects that the transport needs.
     *
     * @param channels closed by the node after Raft has stopped
     * @param nodeNames replaces the node ids in a text with names, for the log
     */
    public record Link(
            RaftInbound inbound,
            OwnerChannels channels,
            CommitNotifier commitNotifier,
            UnaryOperator<String> nodeNames) {
        public Parameters asParameters() {
            var parameters = new Parameters();
            parameters.put(LINK, this, Link.class);
            return parameters;
        }
    }

    @Override
    public String name() {
        return getClass().getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        Link link = parameters.getNonNull(LINK, Link.class);
        RaftLogFilter.install(link.nodeNames());
        return new ServerFactory() {
            @Override
            public RpcType getRpcType() {
                return SharedPortRpc.this;
            }

            @Override
            public RaftServerRpc newRaftServerRpc(RaftServer server) {
                return new RaftOutbound(SharedPortRpc.this, link, server);
            }

            @Override
            public LogAppender newLogAppender(
                    RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
                LogAppender appender = LogAppender.newLogAppenderDefault(server, leader, follower);
                link.commitNotifier().add(appender);
                return appender;
            }
        };
    }

    static RaftMessage wrap(MessageLite message) {
        return RaftMessage.newBuilder()
                .setMessage(UnsafeByteOperations.unsafeWrap(message.toByteArray()))
                .build();
    }

    static <M> M unwrap(Parser<M> parser, RaftMessage message)
            throws InvalidProtocolBufferException {
        return parser.parseFrom(message.getMessage().asReadOnlyByteBuffer());
    }
}
