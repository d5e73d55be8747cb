package io.lynse.coordinator.diagnosis;

import io.lynse.backend.health.HealthCode;
import io.lynse.backend.health.HealthProblem;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reports an upgrade that is not complete. */
final class MixedVersions {
    private MixedVersions() {}

    /**
     * Returns a problem if the processes run more than one version.
     *
     * @param versions the version of each node and coordinator that has reported one
     */
    static Optional<HealthProblem> of(Map<String, String> versions) {
        var nodesByVersion = new TreeMap<String, List<String>>();
        new TreeMap<>(versions)
                .forEach((node, version) ->
                        nodesByVersion.computeIfAbsent(version, _ -> new ArrayList<>()).add(node));
        if (nodesByVersion.size() < 2) return Optional.empty();
        return Optional.of(
                HealthProblem.of(
                        HealthCode.MIXED_VERSIONS,
                        HealthProblem.Level.INFO,
                        "cluster",
                        List.of(),
                        "The cluster runs several versions: "
                                + nodesByVersion.entrySet().stream()
                                        .map(each ->
                                                each.getKey()
                                                        + " on "
                                                        + Phrases.list(each.getValue()))
                                        .collect(Collectors.joining("; ")),
                        "Complete the upgrade or roll it back; see docs/operations/upgrade.md"));
    }
}
