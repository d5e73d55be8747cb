package io.lynse.coordinator.shardclient.transport;

import static io.lynse.coordinator.shardclient.transport.Transport.GRPC;
import static io.lynse.coordinator.shardclient.transport.Transport.HTTP;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.coordinator.shardclient.control.ProbeOutcome.Contact;
import io.lynse.coordinator.shardclient.control.ProbeOutcome.NoResponse;
import io.lynse.coordinator.shardclient.control.ProbeOutcome.Rejected;
import io.lynse.coordinator.shardclient.control.ProbeOutcome.Responded;
import io.lynse.coordinator.status.NodeState;
import io.lynse.wire.v1.ProbeReply;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;

class TransportTest {

    private static final ProbeOutcome RESPONSE =
            new Responded(
                    NodeReport.of(ProbeReply.newBuilder().setNodeId("a").setCopy("whole").build()));

    static final List<Arguments> TABLE =
            List.of(
                    arguments("gRPC responds", GRPC, RESPONSE, false, GRPC),
                    arguments("gRPC responds again", HTTP, RESPONSE, false, GRPC),
                    arguments("the port is closed", GRPC, noResponse(Contact.REFUSED), true, HTTP),
                    arguments(
                            "no connection is made in time",
                            GRPC,
                            noResponse(Contact.NONE),
                            true,
                            HTTP),
                    arguments(
                            "the port stays closed", HTTP, noResponse(Contact.REFUSED), true, HTTP),
                    arguments(
                            "a slow node stays on gRPC",
                            GRPC,
                            noResponse(Contact.ESTABLISHED),
                            true,
                            GRPC),
                    arguments(
                            "a slow node whose port has just reopened stays on HTTP",
                            HTTP,
                            noResponse(Contact.ESTABLISHED),
                            true,
                            HTTP),
                    arguments(
                            "a dead node stays on gRPC",
                            GRPC,
                            noResponse(Contact.REFUSED),
                            false,
                            GRPC),
                    arguments(
                            "a dead node stays on HTTP",
                            HTTP,
                            noResponse(Contact.REFUSED),
                            false,
                            HTTP),
                    arguments(
                            "a wrong API key causes no fallback to HTTP",
                            GRPC,
                            new Rejected(NodeState.WRONG_KEY, "no"),
                            true,
                            GRPC));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void selectsTransport(
            String when, Transport before, ProbeOutcome grpc, boolean http, Transport expected) {
        assertThat(before.afterProbe(grpc, http)).isEqualTo(expected);
    }

    private static ProbeOutcome noResponse(Contact contact) {
        return new NoResponse("no answer", contact);
    }
}
