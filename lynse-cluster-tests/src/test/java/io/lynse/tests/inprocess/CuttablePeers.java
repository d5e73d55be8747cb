package io.lynse.tests.inprocess;

import io.lynse.metadata.MemberImage;
import io.lynse.shard.replica.Peers;
import io.lynse.wire.v1.MemberMessage;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/** Wraps a node's replication connections, so that a test can drop or modify the messages to selected members. */
final class CuttablePeers implements Peers {

    private final Peers real;
    private final Set<String> cut = ConcurrentHashMap.newKeySet();

    private final Map<String, UnaryOperator<MemberMessage>> altered = new ConcurrentHashMap<>();

    CuttablePeers(Peers real) {
        this.real = real;
    }

    void cut(String uri, boolean is) {
        if (is) cut.add(uri);
        else cut.remove(uri);
    }

    /** Transforms every message to a member. Pass the identity function to stop. */
    void alter(String uri, UnaryOperator<MemberMessage> alteration) {
        altered.put(uri, alteration);
    }

    @Override
    public Line open(Introduction introduction, MemberImage to, Events events) {
        Line line = real.open(introduction, to, events);
        return new Line() {
            @Override
            public boolean isReady() {
                return line.isReady();
            }

            @Override
            public void tell(MemberMessage message) {
                if (!cut.contains(to.uri())) line.tell(altered.getOrDefault(to.uri(), UnaryOperator.identity()).apply(message));
            }

            @Override
            public void close() {
                line.close();
            }
        };
    }
}
