package io.lynse.coordinator.formation;

import io.lynse.coordinator.config.HostLayout;
import io.lynse.coordinator.formation.BootstrapDecision.KeepWaiting;
import io.lynse.coordinator.formation.BootstrapDecision.Observe;
import io.lynse.coordinator.formation.BootstrapDecision.Refuse;
import io.lynse.coordinator.formation.BootstrapDecision.Start;
import io.lynse.coordinator.formation.BootstrapDecision.VerifyAddress;
import io.lynse.coordinator.metadata.MetadataAdvice;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.HostStatus;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.cluster.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether a starting host restarts from its cache, joins a cluster, forms one or waits.
 *
 * <p>A second cluster must never form. A host therefore forms a cluster only if it is a seed, every
 * seed has responded with the same settings, and no seed belongs to a cluster or is polled by one.
 * The first voters depend only on the sorted seed list and the seeds' roles. Seeds that form
 * concurrently thus create the same Raft group, which accepts only one first image.
 *
 * <p>Wiped seeds that start before all other nodes cannot know better, and do form a second
 * cluster. A registered host therefore trusts its cache over its seeds. See {@link
 * SecondClusterPolicy}.
 */
final class BootstrapPolicy {

    private BootstrapPolicy() {}

    /**
     * Makes the decision.
     *
     * @param cached the image in the host's metadata cache, or null if there is none
     */
    static BootstrapDecision decide(
            LocalHost local, @Nullable ClusterImage cached, SeedSurvey survey) {
        String clusterId = local.clusterId();
        if (cached != null) {
            Topology topology = cached.topology();
            if (topology == null || (clusterId != null && !clusterId.equals(cached.clusterId()))) {
                return new Refuse(
                        "The metadata cache "
                                + local.statePath()
                                + " belongs to another cluster, "
                                + cached.clusterId()
                                + ". Correct data_dir. If data_dir is right, move only that file"
                                + " away.");
            }
            clusterId = cached.clusterId();
            for (HostImage host : topology.hosts().values()) {
                if (host.nodeId().equals(local.nodeId())) {
                    return restart(local, clusterId, topology, host, survey);
                }
            }
        }
        Optional<String> conflict = SeedConflicts.duplicateIdentity(local, survey.reports());
        if (conflict.isPresent()) return new Refuse(conflict.get());

        Map<String, List<String>> clusters = seedsByCluster(local, survey);
        if (clusterId == null && clusters.size() > 1) {
            return new Refuse(
                    "The seeds belong to different clusters: "
                            + clusters
                            + ". Correct cluster.seeds, or the data_dir of the seed that is in the"
                            + " wrong cluster.");
        }
        if (clusterId != null && !clusters.isEmpty() && !clusters.containsKey(clusterId)) {
            return foreignDirectory(clusterId, "the seeds belong to " + clusters);
        }
        String target =
                clusterId != null ? clusterId : clusters.keySet().stream().findFirst().orElse(null);

        Optional<HostImage> ownSeed =
                seedHosts(local, survey).stream()
                        .filter(seed -> seed.nodeId().equals(local.nodeId()))
                        .findFirst();
        if (ownSeed.isEmpty()) return joinAsNonSeed(local, target, survey);
        if (target == null) return form(local, ownSeed.get(), survey);
        // A wiped seed that its cluster still polls may list additional seeds to find that cluster.
        if (clusterId == null
                && !pollingClusters(survey, local.nodeId()::equals).contains(target)) {
            // One matching seed is enough, because settings change one node at a time.
            List<Optional<String>> differences =
                    survey.reports().entrySet().stream()
                            .filter(seed -> target.equals(clusterAt(seed.getValue())))
                            .map(seed ->
                                    SeedConflicts.differentSetting(
                                            local, seed.getKey(), seed.getValue()))
                            .toList();
            if (differences.stream().allMatch(Optional::isPresent)) {
                return survey.observed()
                        ? new Refuse(differences.getFirst().orElseThrow())
                        : new Observe();
            }
        }
        return join(local, ownSeed.get(), target, survey);
    }

    /** Starts a registered host at its registered address, whether or not a seed responds. */
    private static BootstrapDecision restart(
            LocalHost local,
            String clusterId,
            Topology topology,
            HostImage registered,
            SeedSurvey survey) {
        if (!registered.name().equals(local.name())) {
            return new Refuse(
                    "cluster.node_id is '"
                            + local.name()
                            + "', but the data directory belongs to node '"
                            + registered.name()
                            + "'. Restore cluster.node_id, or keep this directory and set data_dir"
                            + " to a new path.");
        }
        if (NodeAddress.parse(registered.uri()).secure() != local.secure()) {
            return new Refuse(
                    "This node is registered as "
                            + registered.uri()
                            + ", but TLS is "
                            + (local.secure() ? "on" : "off")
                            + ". TLS is fixed when a cluster forms: restore the TLS settings.");
        }
        Optional<String> newUri = changedUri(local, registered, survey);
        if (newUri.isPresent()) return new Refuse(changedAddress(registered, newUri.get()));
        Map<String, List<String>> clusters = seedsByCluster(local, survey);
        List<String> hostUris = topology.hosts().values().stream().map(HostImage::uri).toList();
        List<String> seedUris = local.seeds().stream().map(local::uriOf).toList();
        // A seed of this cluster may have been wiped or forgotten. Only unrelated seeds show that
        // the directory is foreign.
        boolean seedsAreRelated =
                clusters.containsKey(clusterId)
                        || seedUris.stream().anyMatch(hostUris::contains)
                        || local.seeds().stream().anyMatch(topology.seeds()::contains);
        if (!seedsAreRelated && !survey.reports().isEmpty()) {
            return foreignDirectory(
                    clusterId,
                    clusters.isEmpty()
                            ? "cluster.seeds lists none of its nodes " + hostUris
                            : "the seeds belong to " + clusters);
        }
        List<HostImage> seeds =
                topology.hosts().values().stream()
                        .filter(host -> seedUris.contains(host.uri()))
                        .toList();
        List<NodeAddress> nodes = addresses(Stream.concat(seedUris.stream(), hostUris.stream()));
        return new Start(
                new HostLayout.ExistingCluster(local.imageAt(registered.uri()), clusterId, nodes),
                likelyVoters(seeds, nodes));
    }

    /** Returns the URI that the settings give the host, if it differs from the registered URI. */
    private static Optional<String> changedUri(
            LocalHost local, HostImage registered, SeedSurvey survey) {
        String address = HostedUri.parse(registered.uri()).orElseThrow().address();
        HostStatus report = survey.reports().get(address);
        // A seed's address may be a forwarded port.
        if (report != null && report.nodeId().equals(local.nodeId())) return Optional.empty();
        String advertise = local.advertise();
        if (address.equals(advertise)) return Optional.empty();
        if (advertise != null && !local.seeds().contains(address)) {
            return Optional.of(local.uriOf(advertise));
        }
        String listening = address.substring(0, address.lastIndexOf(':') + 1) + local.grpcPort();
        return listening.equals(address) ? Optional.empty() : Optional.of(local.uriOf(listening));
    }

    static boolean samePort(String oneUri, String otherUri) {
        return HostedUri.parse(oneUri).orElseThrow().port()
                == HostedUri.parse(otherUri).orElseThrow().port();
    }

    /** Returns the message for a registered host that starts at another address. */
    static String changedAddress(HostImage registered, String uri) {
        return "Node '"
                + registered.name()
                + "' is registered as "
                + registered.uri()
                + ", but its settings give it the address "
                + uri
                + ". Restore the address with cluster.grpc_port and cluster.advertise, or join"
                + " under a new cluster.node_id with a new data_dir, and keep the old directory.";
    }

    /** Returns the ids of the clusters that recently polled the selected seeds. */
    private static List<String> pollingClusters(SeedSurvey survey, Predicate<NodeId> selected) {
        return survey.reports().values().stream()
                .filter(report -> selected.test(report.nodeId()))
                .map(HostStatus::pollingClusterId)
                .filter(id -> !id.isEmpty())
                .distinct()
                .toList();
    }

    private static BootstrapDecision form(LocalHost local, HostImage self, SeedSurvey survey) {
        for (var seed : survey.reports().entrySet()) {
            Optional<String> difference =
                    SeedConflicts.differentSetting(local, seed.getKey(), seed.getValue());
            if (difference.isPresent()) return new Refuse(difference.get());
        }
        List<String> polling = pollingClusters(survey, _ -> true);
        if (!polling.isEmpty()) {
            // The host waits, because another seed may have formed this cluster a moment ago.
            return new KeepWaiting(
                    List.of(
                            "the running cluster "
                                    + String.join(", ", polling)
                                    + " lists a seed's address, but no seed has that cluster's"
                                    + " data. This node joins when that cluster has a metadata"
                                    + " quorum, or when cluster.seeds lists one of its running meta"
                                    + " nodes. If its meta nodes have lost their disks, "
                                    + MetadataAdvice.RECOVER_FROM_SURVIVORS),
                    null);
        }
        for (var seed : survey.reports().entrySet()) {
            Optional<String> difference =
                    SeedConflicts.differentFactor(local, seed.getKey(), seed.getValue());
            if (difference.isPresent()) return new Refuse(difference.get());
        }
        if (!survey.failures().isEmpty()) return new KeepWaiting(unreachableSeeds(survey), null);

        List<HostImage> hosts = new ArrayList<>(seedHosts(local, survey));
        List<NodeAddress> voters = firstVoters(hosts);
        if (voters.isEmpty()) {
            return new Refuse(
                    "None of the seeds "
                            + local.seeds()
                            + " has the meta role. Add meta to cluster.roles on a seed, or list the"
                            + " meta nodes in cluster.seeds.");
        }
        if (hosts.stream().noneMatch(BootstrapPolicy::storesData)) {
            // A skipped duplicate receives its error when it registers.
            survey.reports().values().stream()
                    .flatMap(report -> report.applicants().stream())
                    .filter(BootstrapPolicy::storesData)
                    .sorted(Comparator.comparing(HostImage::name).thenComparing(HostImage::uri))
                    .forEachOrdered(applicant -> {
                        if (hosts.stream().noneMatch(host -> collide(host, applicant))) {
                            hosts.add(applicant);
                        }
                    });
        }
        if (hosts.stream().noneMatch(BootstrapPolicy::storesData)) {
            return new KeepWaiting(
                    List.of(
                            "no node has the ingest role; start a node with ingest in"
                                    + " cluster.roles"),
                    null);
        }
        if (!survey.observed()) return new Observe();
        boolean grows =
                local.groups() == 0
                        && survey.reports().values().stream().allMatch(seed -> seed.groups() == 0);
        int groups = grows ? 0 : SeedConflicts.fixedGroups(local.groups());
        return new Start(
                new HostLayout.NewCluster(
                        self, groups, local.replicationFactor(), local.seeds(), hosts),
                voters);
    }

    /**
     * Verifies the address of a host that is not a seed, and then joins.
     *
     * @param clusterId the cluster to join, or null if the seeds have not formed one yet
     */
    private static BootstrapDecision joinAsNonSeed(
            LocalHost local, @Nullable String clusterId, SeedSurvey survey) {
        if (survey.reports().isEmpty()) return new KeepWaiting(unreachableSeeds(survey), null);
        String dialled = survey.dialBack();
        List<NodeId> reached =
                survey.reports().values().stream()
                        .map(HostStatus::dialBackNodeId)
                        .filter(Objects::nonNull)
                        .toList();
        if (dialled == null || !reached.contains(local.nodeId())) {
            String address = ownAddress(local, survey);
            if (address == null) {
                return new Refuse("No seed reported this node's address. Set cluster.advertise.");
            }
            if (!address.equals(dialled)) return new VerifyAddress(address);
            if (!reached.isEmpty()) {
                return new Refuse(
                        "The seeds reach another node at "
                                + address
                                + ". Set cluster.advertise to the HOST:PORT of this node.");
            }
            return new KeepWaiting(
                    List.of(
                            "no seed can connect to this node at "
                                    + address
                                    + "; open the port, or set cluster.advertise to a reachable"
                                    + " HOST:PORT"),
                    null);
        }
        HostImage self = local.imageAt(local.uriOf(dialled));
        if (clusterId != null) return join(local, self, clusterId, survey);
        var reasons = new ArrayList<>(unreachableSeeds(survey));
        reasons.add("the seeds have not formed a cluster yet; see their logs");
        return new KeepWaiting(reasons, self);
    }

    private static Start join(
            LocalHost local, HostImage self, String clusterId, SeedSurvey survey) {
        Stream<String> voters =
                survey.reports().values().stream()
                        .filter(report -> report.pollingClusterId().equals(clusterId))
                        .flatMap(report -> report.pollingVoters().stream());
        List<NodeAddress> nodes =
                addresses(Stream.concat(local.seeds().stream().map(local::uriOf), voters));
        return new Start(
                new HostLayout.ExistingCluster(self, clusterId, nodes),
                likelyVoters(seedHosts(local, survey), nodes));
    }

    /**
     * Returns the advertised address, or else the address that a seed sees. A loopback address
     * comes last, because only seeds on this machine can reach it.
     */
    private static @Nullable String ownAddress(LocalHost local, SeedSurvey survey) {
        if (local.advertise() != null) return local.advertise();
        return survey.reports().values().stream()
                .map(HostStatus::callerAddress)
                .filter(ip -> !ip.isEmpty())
                .min(Comparator.comparing(BootstrapPolicy::isLoopback))
                .map(ip -> uriHost(ip) + ":" + local.grpcPort())
                .orElse(null);
    }

    private static boolean isLoopback(String ip) {
        return ip.startsWith("127.") || ip.equals("::1") || ip.equals("0:0:0:0:0:0:0:1");
    }

    /** Brackets an IPv6 address and drops its zone, which is valid only on the seed's machine. */
    private static String uriHost(String ip) {
        return ip.contains(":") && !ip.startsWith("[")
                ? "[" + ip.replaceFirst("%.*", "") + "]"
                : ip;
    }

    /** Returns one, three or five of the seeds with the meta role, or none if no seed has it. */
    private static List<NodeAddress> firstVoters(Collection<HostImage> seeds) {
        List<String> eligible =
                seeds.stream()
                        .filter(seed -> seed.roles().contains(HostRole.META))
                        .map(HostImage::uri)
                        .sorted()
                        .toList();
        int count = eligible.size() >= 5 ? 5 : eligible.size() >= 3 ? 3 : 1;
        return addresses(eligible.stream().limit(count));
    }

    /** Returns the hosts to query first. The actual voters are read from the Raft group. */
    private static List<NodeAddress> likelyVoters(List<HostImage> seeds, List<NodeAddress> nodes) {
        List<NodeAddress> voters = firstVoters(seeds);
        return voters.isEmpty() ? List.of(nodes.getFirst()) : voters;
    }

    private static List<HostImage> seedHosts(LocalHost local, SeedSurvey survey) {
        var hosts = new ArrayList<HostImage>();
        survey.reports()
                .forEach((seed, report) ->
                        hosts.add(
                                new HostImage(
                                        report.name(),
                                        report.nodeId(),
                                        local.uriOf(seed),
                                        report.roles(),
                                        report.zone(),
                                        false)));
        return hosts;
    }

    /** A running cluster that lists a seed's address takes precedence over the seed's own disk. */
    private static String clusterAt(HostStatus seed) {
        return seed.pollingVoters().isEmpty() ? seed.clusterId() : seed.pollingClusterId();
    }

    /**
     * Returns the addresses of the seeds by cluster id. The local host counts only while it has no
     * cluster.
     */
    private static Map<String, List<String>> seedsByCluster(LocalHost local, SeedSurvey survey) {
        var clusters = new TreeMap<String, List<String>>();
        survey.reports()
                .forEach((seed, report) -> {
                    String clusterId = clusterAt(report);
                    boolean counts =
                            !report.nodeId().equals(local.nodeId()) || report.clusterId().isEmpty();
                    if (!clusterId.isEmpty() && counts) {
                        clusters.computeIfAbsent(clusterId, _ -> new ArrayList<>()).add(seed);
                    }
                });
        return clusters;
    }

    private static List<String> unreachableSeeds(SeedSurvey survey) {
        return survey.failures().entrySet().stream()
                .map(seed ->
                        "seed "
                                + seed.getKey()
                                + " is unreachable ("
                                + seed.getValue()
                                + "); start it, or correct cluster.seeds")
                .toList();
    }

    private static Refuse foreignDirectory(String clusterId, String evidence) {
        return new Refuse(
                "This node's data directory belongs to cluster "
                        + clusterId
                        + ", but "
                        + evidence
                        + ". Keep this directory, which may hold the last copy of its data, and"
                        + " list a running node of its cluster in cluster.seeds. Use a different"
                        + " data_dir only if this node is meant to join the other cluster.");
    }

    private static boolean storesData(HostImage host) {
        return host.roles().contains(HostRole.INGEST);
    }

    private static boolean collide(HostImage one, HostImage other) {
        return one.name().equals(other.name())
                || one.nodeId().equals(other.nodeId())
                || one.uri().equals(other.uri());
    }

    private static List<NodeAddress> addresses(Stream<String> uris) {
        return uris.distinct().map(NodeAddress::parse).toList();
    }
}
