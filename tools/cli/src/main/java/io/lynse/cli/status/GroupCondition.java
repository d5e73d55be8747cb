package io.lynse.cli.status;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;

/**
 * The state of one shard group.
 *
 * @param primary the name of the node that hosts the primary
 * @param faults one phrase per member that is unhealthy or stale, such as {@code node-2 stale}
 */
record GroupCondition(String name, HealthLevel level, String primary, List<String> faults) {

    GroupCondition {
        faults = List.copyOf(faults);
    }

    /**
     * Reads an entry of {@code shard_groups}.
     *
     * @param nodeName maps the URI of a member to the name of its node
     * @param plannedTargets the nodes that receive an additional member, which is no fault
     */
    static GroupCondition of(
            JsonNode group, Function<String, String> nodeName, List<String> plannedTargets) {
        var faults = new LinkedHashMap<String, String>();
        for (JsonNode member : group.path("nodes")) {
            String state = member.path("state").asString("unknown");
            if (!state.equals("healthy")) faults.put(member.path("uri").asString("?"), state);
        }
        for (JsonNode replica : group.path("replicas")) {
            if (replica.path("state").asString("").equals("stale")) {
                faults.putIfAbsent(replica.path("uri").asString("?"), "stale");
            }
        }
        faults.keySet().removeIf(uri -> plannedTargets.contains(nodeName.apply(uri)));
        HealthLevel level = faults.isEmpty() ? HealthLevel.HEALTHY : HealthLevel.DEGRADED;
        return new GroupCondition(
                group.path("name").asString("?"),
                group.path("leads").asBoolean(true) ? level : HealthLevel.DOWN,
                nodeName.apply(group.path("primary").asString("?")),
                faults.entrySet().stream()
                        .map(fault -> nodeName.apply(fault.getKey()) + " " + fault.getValue())
                        .sorted()
                        .toList());
    }

    /** Describes what is wrong. Groups that one failure affects have the same description. */
    String description() {
        var phrases = new ArrayList<>(faults);
        if (level == HealthLevel.DOWN) phrases.addFirst("no working primary");
        return String.join(", ", phrases);
    }

    ObjectNode toJson() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("name", name).put("status", level.label()).put("primary", primary);
        faults.forEach(json.putArray("faults")::add);
        return json;
    }
}
