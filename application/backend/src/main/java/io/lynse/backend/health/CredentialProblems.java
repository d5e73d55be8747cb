package io.lynse.backend.health;

import io.lynse.backend.health.HealthProblem.Level;
import io.lynse.model.cluster.CredentialStatus;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes the problems of keys files and TLS files, which are the same in every layout. */
public final class CredentialProblems {

    private CredentialProblems() {}

    /** Returns the report with the problems of these processes added. */
    public static HealthReport addTo(
            HealthReport report, Map<String, CredentialStatus> byNode, Instant now) {
        var problems = new ArrayList<>(report.problems());
        new TreeMap<>(byNode).forEach((node, status) -> problems.addAll(of(node, status, now)));
        differingKeys(byNode).ifPresent(problems::add);
        return HealthReport.of(report.status() == HealthReport.Overall.DOWN, problems);
    }

    private static List<HealthProblem> of(String node, CredentialStatus status, Instant now) {
        var problems = new ArrayList<HealthProblem>();
        if (!status.keysFailure().isEmpty()) {
            problems.add(
                    HealthProblem.of(
                            HealthCode.KEYS_RELOAD_FAILED,
                            Level.WARNING,
                            node,
                            List.of(),
                            "The keys of %s cannot be reloaded, so removed keys are still valid: %s"
                                    .formatted(node, status.keysFailure()),
                            "Correct the file. Do not restart the process before that, because it"
                                    + " would not start"));
        }
        if (!status.tlsFailure().isEmpty()) {
            problems.add(
                    HealthProblem.of(
                            HealthCode.TLS_RELOAD_FAILED,
                            Level.WARNING,
                            node,
                            List.of(),
                            "The TLS files of %s cannot be reloaded, so the previous ones stay in use: %s"
                                    .formatted(node, status.tlsFailure()),
                            "Correct the files. Do not restart the process before that, because it"
                                    + " would lose the previous ones"));
        }
        Instant expiry = status.imminentExpiry();
        if (expiry != null) {
            boolean expired = now.isAfter(expiry);
            problems.add(
                    HealthProblem.of(
                            HealthCode.CERTIFICATE_EXPIRING,
                            expired ? Level.CRITICAL : Level.WARNING,
                            node,
                            List.of(),
                            "A certificate in the TLS chain of %s %s at %s"
                                    .formatted(node, expired ? "expired" : "expires", expiry),
                            "Renew the certificate, and replace its files. No restart is needed"));
        }
        return problems;
    }

    /** Returns a problem if the processes use different named keys. It omits the fingerprints. */
    public static Optional<HealthProblem> differingKeys(Map<String, CredentialStatus> byNode) {
        var nodesByFingerprint = new LinkedHashMap<String, List<String>>();
        for (var entry : new TreeMap<>(byNode).entrySet()) {
            String fingerprint = entry.getValue().keysFingerprint();
            if (fingerprint.isEmpty()) continue;
            nodesByFingerprint
                    .computeIfAbsent(fingerprint, _ -> new ArrayList<>())
                    .add(entry.getKey());
        }
        if (nodesByFingerprint.size() < 2) return Optional.empty();
        List<String> withoutFile = nodesByFingerprint.remove(CredentialStatus.NO_KEYS_FILE);
        String cause =
                "The keys files differ: one version is in use on "
                        + nodesByFingerprint.values().stream()
                                .map(nodes -> String.join(", ", nodes))
                                .collect(Collectors.joining("; another on "))
                        + (withoutFile == null
                                ? ""
                                : "; none on " + String.join(", ", withoutFile));
        // The first keys file needs a rolling restart, which waits for a healthy cluster each time.
        Level severity = nodesByFingerprint.size() > 1 ? Level.WARNING : Level.INFO;
        return Optional.of(
                HealthProblem.of(
                        HealthCode.KEYS_DIFFER,
                        severity,
                        "cluster",
                        List.of(),
                        cause,
                        "Give the same keys file to every coordinator or equal node"));
    }
}
