package io.lynse.coordinator.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.coordinator.failover.CoordinatorPeers.Message;
import io.lynse.coordinator.failover.GroupMonitorCore.Event;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;

class PeerJsonTest {

    private static final ShardGroupId SG0 = new ShardGroupId("sg0");

    static final List<Message> MESSAGES =
            List.of(
                    new Message.CatalogSuspected(SG0),
                    new Message.MonitorEvent(SG0, new Event.Suspected("http://a:1")),
                    new Message.MonitorEvent(
                            SG0,
                            new Event.ProbeRequested(
                                    "http://c1:7637", List.of("http://a:1", "http://b:1"))),
                    new Message.MonitorEvent(
                            SG0, new Event.ProbeRequested("http://c1:7637", List.of())),
                    new Message.MonitorEvent(
                            SG0, new Event.NodeSeenByPeer("http://a:1", new NodeId("node-a"))),
                    new Message.MonitorEvent(SG0, new Event.ReachedByPeer("http://a:1")));

    static final List<Arguments> WRONG =
            List.of(
                    arguments("{", "body"),
                    arguments("[]", "group"),
                    arguments("{\"group\":\"sg0\"}", "kind"),
                    arguments("{\"group\":\"sg0\",\"kind\":\"of a newer release\"}", "kind"),
                    arguments("{\"group\":\"sg0\",\"kind\":\"suspected\"}", "uri"),
                    arguments("{\"group\":\"sg0\",\"kind\":\"reached\",\"uri\":7}", "uri"),
                    arguments(
                            "{\"group\":\"sg0\",\"kind\":\"met\",\"uri\":\"http://a:1\"}",
                            "node_id"),
                    arguments(
                            "{\"group\":\"sg0\",\"kind\":\"asked\",\"by\":\"\",\"uris\":[]}", "by"),
                    arguments(
                            "{\"group\":\"sg0\",\"kind\":\"asked\",\"by\":\"http://c\",\"uris\":[1]}",
                            "uris"));

    @ParameterizedTest
    @FieldSource("MESSAGES")
    void messageRoundTrips(Message message) {
        assertThat(PeerJson.decode(PeerJson.encode(message))).isEqualTo(message);
    }

    @ParameterizedTest
    @FieldSource("WRONG")
    void errorNamesTheInvalidField(String body, String field) {
        assertThatThrownBy(() -> PeerJson.decode(body.getBytes(UTF_8)))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure ->
                                assertThat(failure.error())
                                        .isInstanceOfSatisfying(
                                                LynseError.InvalidArgument.class,
                                                invalid ->
                                                        assertThat(invalid.field())
                                                                .isEqualTo(field)));
    }

    /** Such events are local to one coordinator's monitor. */
    @Test
    void rejectsLocalEvents() {
        assertThatThrownBy(() ->
                        PeerJson.encode(
                                new Message.MonitorEvent(SG0, new Event.ProposalCompleted())))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
