package io.lynse.coordinator.shardclient;

import static io.lynse.coordinator.shardclient.Transport.GRPC;
import static io.lynse.coordinator.shardclient.Transport.HTTP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.coordinator.shardclient.ProbeOutcome.Answered;
import io.lynse.coordinator.shardclient.ProbeOutcome.Contact;
import io.lynse.coordinator.shardclient.ProbeOutcome.NoAnswer;
import io.lynse.coordinator.shardclient.ProbeOutcome.Refused;
import io.lynse.coordinator.status.NodeState;
import io.lynse.wire.v1.ProbeReply;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

class TransportTest {

    private static final ProbeOutcome ANSWER = new Answered(NodeReport.of(ProbeReply.newBuilder().setNodeId("a").setCopy("whole").build()));

    static final List<Arguments> TABLE = List.of(
            arguments("gRPC responds", GRPC, ANSWER, false, GRPC),
            arguments("gRPC responds again", HTTP, ANSWER, false, GRPC),
            arguments("the port is closed", GRPC, none(Contact.REFUSED), true, HTTP),
            arguments("no connection is made in time", GRPC, none(Contact.NONE), true, HTTP),
            arguments("the port stays closed", HTTP, none(Contact.REFUSED), true, HTTP),
            arguments("a slow node stays on gRPC", GRPC, none(Contact.MADE), true, GRPC),
            arguments("a slow node whose port has just reopened stays on HTTP", HTTP, none(Contact.MADE), true, HTTP),
            arguments("a dead node stays on gRPC", GRPC, none(Contact.REFUSED), false, GRPC),
            arguments("a dead node stays on HTTP", HTTP, none(Contact.REFUSED), false, HTTP),
            arguments("a wrong API key causes no fallback to HTTP", GRPC, new Refused(NodeState.WRONG_KEY, "no"), true, GRPC));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void decides(String when, Transport before, ProbeOutcome grpc, boolean http, Transport expected) {
        assertThat(before.after(grpc, http)).isEqualTo(expected);
    }

    private static ProbeOutcome none(Contact contact) {
        return new NoAnswer("no answer", contact);
    }
}
