package io.lynse.tests.inprocess;

import io.lynse.metadata.MemberImage;
import io.lynse.shard.replica.ReplicationPeers;
import io.lynse.wire.v1.MemberMessage;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * Wraps a node's replication connections, so that a test can drop or modify the messages to
 * selected members.
 */
final class InterceptingPeers implements ReplicationPeers {

    private final ReplicationPeers delegate;
    private final Set<String> dropMessagesTo = ConcurrentHashMap.newKeySet();

    private final Map<String, UnaryOperator<MemberMessage>> transformers =
            new ConcurrentHashMap<>();

    InterceptingPeers(ReplicationPeers delegate) {
        this.delegate = delegate;
    }

    void dropMessagesTo(String uri, boolean drop) {
        if (drop) {
            dropMessagesTo.add(uri);
        } else {
            dropMessagesTo.remove(uri);
        }
    }

    /** Transforms every message to a member. Pass the identity function to stop. */
    void transformMessagesTo(String uri, UnaryOperator<MemberMessage> transformer) {
        transformers.put(uri, transformer);
    }

    @Override
    public Connection open(Introduction introduction, MemberImage to, Listener events) {
        Connection connection = delegate.open(introduction, to, events);
        return new Connection() {
            @Override
            public boolean isReady() {
                return connection.isReady();
            }

            @Override
            public void send(MemberMessage message) {
                if (!dropMessagesTo.contains(to.uri())) {
                    connection.send(
                            transformers
                                    .getOrDefault(to.uri(), UnaryOperator.identity())
                                    .apply(message));
                }
            }

            @Override
            public void close() {
                connection.close();
            }
        };
    }
}
