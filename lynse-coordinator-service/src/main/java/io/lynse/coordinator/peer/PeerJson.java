package io.lynse.coordinator.peer;

import io.lynse.coordinator.failover.CoordinatorPeers.Message;
import io.lynse.coordinator.failover.GroupMonitorCore;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a {@link Message} as a JSON object with {@code kind}, {@code group} and the fields of
 * that kind. An unknown kind comes from a newer release.
 */
public final class PeerJson {

    private static final JsonMapper JSON = JsonMapper.shared();

    private PeerJson() {}

    static byte[] encode(Message message) {
        ObjectNode out = JSON.createObjectNode().put("group", message.group().value());
        switch (message) {
            case Message.CatalogSuspected _ -> out.put("kind", "doubted");
            case Message.MonitorEvent(_, GroupMonitorCore.Event.Suspected(String uri)) ->
                    out.put("kind", "suspected").put("uri", uri);
            case Message.MonitorEvent(_, GroupMonitorCore.Event.ReachedByPeer(String uri)) ->
                    out.put("kind", "reached").put("uri", uri);
            case Message.MonitorEvent(
                            _,
                            GroupMonitorCore.Event.NodeSeenByPeer(String uri, NodeId node)) ->
                    out.put("kind", "met").put("uri", uri).put("node_id", node.value());
            case Message.MonitorEvent(
                            _,
                            GroupMonitorCore.Event.ProbeRequested(
                                    String requester,
                                    List<String> uris)) -> {
                var list = out.put("kind", "asked").put("by", requester).putArray("uris");
                uris.forEach(list::add);
            }
            case Message.MonitorEvent(_, GroupMonitorCore.Event localEvent) ->
                    throw new IllegalArgumentException(
                            "not a message for other coordinators: " + localEvent);
        }
        return JSON.writeValueAsBytes(out);
    }

    /**
     * Decodes a message.
     *
     * @throws LynseException InvalidArgument with the name of the invalid field
     */
    public static Message decode(byte[] body) {
        JsonNode in;
        try {
            in = JSON.readTree(body);
        } catch (JacksonException malformed) {
            throw new LynseException(
                    LynseError.invalid("body", "invalid JSON: " + malformed.getOriginalMessage()),
                    malformed);
        }
        var group = new ShardGroupId(text(in, "group"));
        String kind = text(in, "kind");
        return switch (kind) {
            case "doubted" -> new Message.CatalogSuspected(group);
            case "suspected" ->
                    new Message.MonitorEvent(
                            group, new GroupMonitorCore.Event.Suspected(text(in, "uri")));
            case "reached" ->
                    new Message.MonitorEvent(
                            group, new GroupMonitorCore.Event.ReachedByPeer(text(in, "uri")));
            case "met" ->
                    new Message.MonitorEvent(
                            group,
                            new GroupMonitorCore.Event.NodeSeenByPeer(
                                    text(in, "uri"), new NodeId(text(in, "node_id"))));
            case "asked" ->
                    new Message.MonitorEvent(
                            group,
                            new GroupMonitorCore.Event.ProbeRequested(
                                    text(in, "by"), texts(in, "uris")));
            default -> throw invalid("kind", "unknown message kind: " + kind);
        };
    }

    private static String text(JsonNode in, String field) {
        JsonNode value = in.path(field);
        if (!value.isString() || value.stringValue().isBlank()) {
            throw invalid(field, "expected a string");
        }
        return value.stringValue();
    }

    private static List<String> texts(JsonNode in, String field) {
        if (!in.path(field).isArray()) throw invalid(field, "expected a list of strings");
        var texts = new ArrayList<String>();
        for (JsonNode value : in.path(field)) {
            if (!value.isString()) throw invalid(field, "expected a list of strings");
            texts.add(value.stringValue());
        }
        return texts;
    }

    private static LynseException invalid(String field, String reason) {
        return new LynseException(LynseError.invalid(field, field + ": " + reason));
    }
}
