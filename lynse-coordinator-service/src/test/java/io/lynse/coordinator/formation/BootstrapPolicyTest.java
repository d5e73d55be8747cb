package io.lynse.coordinator.formation;

import static io.lynse.coordinator.formation.FakeSeed.host;
import static io.lynse.model.cluster.HostRole.INGEST;
import static io.lynse.model.cluster.HostRole.META;
import static io.lynse.model.cluster.HostRole.QUERY;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.formation.BootstrapDecision.KeepWaiting;
import io.lynse.coordinator.formation.BootstrapDecision.Observe;
import io.lynse.coordinator.formation.BootstrapDecision.Refuse;
import io.lynse.coordinator.formation.BootstrapDecision.Start;
import io.lynse.coordinator.formation.BootstrapDecision.VerifyAddress;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.HostStatus;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.logs.GroupCounts;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

class BootstrapPolicyTest {

    private static final FakeSeed A = host("a");
    private static final FakeSeed B = host("b");
    private static final FakeSeed C = host("c");
    private static final FakeSeed D = host("d");
    private static final String D_BY_IP = "10.0.0.4:9400";

    // Cluster "one" has the seeds a, b and c, and the host d.
    private static final ClusterImage CACHE =
            ClusterImage.initial(
                    "one",
                    64,
                    6,
                    3,
                    A.local().seeds(),
                    List.of(A.image(), B.image(), C.image(), D.image()));

    static final List<Arguments> STARTS =
            List.of(
                    arguments("all seeds respond", decide(B, A, B, C), null, "b:9400"),
                    arguments(
                            "seed lists are compared as sets",
                            decide(A, A, host("b").seeds("C", "a", "b", "a"), C),
                            null,
                            "a:9400"),
                    arguments(
                            "a seed ignores advertise",
                            decide(host("a").advertising("x"), A, B, C),
                            null,
                            "a:9400"),
                    arguments(
                            "a late or wiped seed joins",
                            decide(A, A, host("b").in("one")),
                            "one",
                            "a:9400"),
                    arguments(
                            "one matching seed admits a seed",
                            decide(A, A, host("b").in("one").groups(9), host("c").in("one")),
                            "one",
                            "a:9400"),
                    arguments(
                            "a wiped seed joins with another replication factor",
                            decide(
                                    A,
                                    A,
                                    host("b").in("one").replicationFactor(2),
                                    host("c").in("one").replicationFactor(2)),
                            "one",
                            "a:9400"),
                    arguments(
                            "a node restarts with another replication factor",
                            restart(host("d").replicationFactor(1)),
                            "one",
                            "d:9400"),
                    arguments(
                            "a member without a cache never forms",
                            decide(host("a").in("one"), host("a").in("one"), B, C),
                            "one",
                            "a:9400"),
                    arguments(
                            "a new node joins while seeds are down",
                            dialled(D, D_BY_IP, host("b").in("one").reaching("d")),
                            "one",
                            D_BY_IP),
                    arguments("a restart needs no seed", restart(D), "one", "d:9400"),
                    arguments(
                            "a seed restarts behind a forwarded port",
                            restart(host("a").listeningOn(9500), host("a").in("one")),
                            "one",
                            "a:9400"),
                    arguments(
                            "a wiped seed joins through an added seed",
                            decide(
                                    host("a").seeds("a", "b"),
                                    host("a").seeds("a", "b").polledBy("one"),
                                    host("b").seeds("a").in("one")),
                            "one",
                            "a:9400"),
                    arguments(
                            "a restart advertises the registered address",
                            restart(
                                    host("d").advertising("d:9400").listeningOn(9500),
                                    host("a").in("one")),
                            "one",
                            "d:9400"),
                    arguments(
                            "a restart tolerates one foreign seed",
                            restart(D, host("a").in("one"), host("b").in("two")),
                            "one",
                            "d:9400"),
                    arguments(
                            "a wiped seed has formed a second cluster",
                            restart(host("d").seeds("a"), host("a").in("two")),
                            "one",
                            "d:9400"),
                    arguments(
                            "the last seed was forgotten",
                            restart(host("d").seeds("x")),
                            "one",
                            "d:9400"),
                    arguments(
                            "a wiped sole seed joins the quorum that polls it",
                            decide(
                                    host("a").seeds("a"),
                                    host("a").seeds("a").polledByQuorum("one", "d")),
                            "one",
                            "a:9400"),
                    arguments(
                            "a new node passes over a seed's second cluster",
                            dialled(
                                    D,
                                    D_BY_IP,
                                    host("a").in("two").polledByQuorum("one", "e").reaching("d")),
                            "one",
                            D_BY_IP),
                    arguments(
                            "a restart among wiped seeds never forms",
                            restart(A, A, B, C),
                            "one",
                            "a:9400"));

    @ParameterizedTest(name = "{0}")
    @FieldSource("STARTS")
    void starts(
            String when, BootstrapDecision decision, @Nullable String clusterId, String address) {
        assertThat(decision)
                .isInstanceOfSatisfying(
                        Start.class,
                        start -> {
                            assertThat(start.layout().clusterId()).isEqualTo(clusterId);
                            assertThat(start.layout().self().uri()).isEqualTo("grpc://" + address);
                            assertThat(start.layout().nodes()).containsAll(start.owners());
                            ClusterConfig.checkOwners(start.owners());
                        });
    }

    static final List<Arguments> REFUSALS =
            List.of(
                    arguments(
                            "different seed lists, with a seed down",
                            decide(A, A, host("b").seeds("a", "b")),
                            "cluster.seeds"),
                    arguments(
                            "a seed has formed from another list",
                            decide(A, A, B, host("c").seeds("c").in("one")),
                            "cluster.seeds"),
                    arguments(
                            "different group counts",
                            decide(A, A, B, host("c").groups(9)),
                            "cluster.groups"),
                    arguments(
                            "different replication factors",
                            decide(A, A, B, host("c").replicationFactor(2)),
                            "cluster.replication_factor"),
                    arguments(
                            "two seeds have one name",
                            decide(A, A, B, host("c").named("b")),
                            "cluster.node_id 'b'"),
                    arguments(
                            "a new node has a seed's name",
                            decide(host("d").named("b"), host("b").in("one")),
                            "cluster.node_id 'b'"),
                    arguments(
                            "two seeds are one node",
                            decide(A, A, B, host("c").named("b").withDiskOf("b")),
                            "b:9400 and c:9400"),
                    arguments(
                            "a copied data directory",
                            decide(host("d").withDiskOf("b"), B),
                            "data_dir"),
                    arguments(
                            "seeds of two clusters",
                            decide(A, A, host("b").in("one"), host("c").in("two")),
                            "two=[c:9400]"),
                    arguments(
                            "a foreign directory without a cache",
                            decide(host("d").in("two"), host("a").in("one")),
                            "data_dir"),
                    arguments(
                            "a foreign directory with a cache",
                            restart(host("d").seeds("x"), host("x").in("two")),
                            "different data_dir only if"),
                    arguments(
                            "a foreign directory among new seeds",
                            restart(host("d").seeds("x", "y"), host("x")),
                            "data_dir"),
                    arguments(
                            "a changed advertise",
                            restart(host("d").advertising("x")),
                            "grpc://x:9400"),
                    arguments(
                            "a changed port",
                            restart(host("d").listeningOn(9500)),
                            "grpc://d:9500"),
                    arguments(
                            "a seed's changed port",
                            restart(host("a").listeningOn(9500)),
                            "grpc://a:9400"),
                    arguments("a foreign cache", restart(host("d").in("two")), "cache.json"),
                    arguments("a renamed node", restart(host("d").named("e")), "cluster.node_id"),
                    arguments(
                            "no meta seed",
                            decide(
                                    host("a").seeds("a").roles(INGEST),
                                    host("a").seeds("a").roles(INGEST)),
                            "cluster.roles"),
                    arguments(
                            "the address reaches another node",
                            dialled(D, D_BY_IP, host("a").in("one").reaching("e")),
                            "cluster.advertise"));

    @ParameterizedTest(name = "{0}")
    @FieldSource("REFUSALS")
    void refuses(String when, BootstrapDecision decision, String named) {
        assertThat(decision)
                .isInstanceOfSatisfying(
                        Refuse.class, refusal -> assertThat(refusal.reason()).contains(named));
    }

    static final List<Arguments> WAITS =
            List.of(
                    arguments(
                            "a seed is down",
                            decide(A, A, B),
                            "c:9400 is unreachable (refused)",
                            false),
                    arguments(
                            "a cluster polls a wiped seed",
                            decide(A, A, B, host("c").polledBy("one")),
                            "cluster one",
                            false),
                    arguments(
                            "a cluster polls wiped seeds with different replication factors",
                            decide(A, A, B, host("c").polledBy("one").replicationFactor(2)),
                            "cluster one",
                            false),
                    arguments("no seed responds", decide(D), "a:9400", false),
                    arguments(
                            "no node stores data",
                            decide(metaOnly(), metaOnly().applicants(host("d").roles(QUERY))),
                            "ingest",
                            false),
                    arguments(
                            "the dial-back fails",
                            dialled(D, D_BY_IP, host("a").in("one")),
                            "cluster.advertise",
                            false),
                    arguments(
                            "only seeds form",
                            dialled(D, D_BY_IP, host("a").reaching("d"), B, C),
                            "not formed",
                            true));

    @ParameterizedTest(name = "{0}")
    @FieldSource("WAITS")
    void waits(String when, BootstrapDecision decision, String named, boolean applies) {
        assertThat(decision)
                .isInstanceOfSatisfying(
                        KeepWaiting.class,
                        wait -> {
                            assertThat(wait.reasons()).anyMatch(reason -> reason.contains(named));
                            assertThat(wait.applicant() != null).isEqualTo(applies);
                        });
    }

    static final List<Arguments> ADDRESSES =
            List.of(
                    arguments(decide(D, A), D_BY_IP),
                    arguments(decide(D, host("a").seeing("127.0.0.1"), B), D_BY_IP),
                    arguments(decide(D, host("a").seeing("fe80::4%eth0")), "[fe80::4]:9400"),
                    arguments(decide(host("d").advertising("d.example"), A), "d.example:9400"),
                    arguments(decide(host("d").advertising("[fd00::4]"), A), "[fd00::4]:9400"),
                    arguments(
                            decide(host("d").advertising("d.example:19400"), A),
                            "d.example:19400"));

    @ParameterizedTest(name = "{1}")
    @FieldSource("ADDRESSES")
    void verifiesTheAddressOfANodeThatIsNotASeed(BootstrapDecision decision, String address) {
        assertThat(decision).isEqualTo(new VerifyAddress(address));
    }

    @ParameterizedTest
    @CsvSource({
        "a, a",
        "b a, a",
        "c a b, a b c",
        "d c b a, a b c",
        "e d c b a, a b c d e",
        "f e d c b a, a b c d e"
    })
    void allSeedsChooseTheSameVotersAndFirstImage(String seedNames, String voters) {
        String[] names = seedNames.split(" ");
        FakeSeed[] seeds = new FakeSeed[names.length];
        for (int i = 0; i < names.length; i++) {
            String[] rotated = names.clone();
            Collections.rotate(Arrays.asList(rotated), i);
            seeds[i] = host(names[i]).seeds(rotated);
        }
        ClusterImage first = firstImage(decide(seeds[0], seeds));
        for (FakeSeed seed : seeds) {
            var start = (Start) decide(seed, seeds);
            assertThat(start.owners())
                    .extracting(NodeAddress::host)
                    .containsExactly(voters.split(" "));
            assertThat(firstImage(start)).isEqualTo(first);
        }
    }

    @Test
    void newSeedsObserveBeforeTheyForm() {
        var early = new SeedSurvey(survey(A, null, A, B, C).reports(), Map.of(), null, false);
        assertThat(BootstrapPolicy.decide(A.local(), null, early)).isEqualTo(new Observe());
    }

    @Test
    void aJoiningNodeAlsoQueriesTheVotersThatPollItsSeed() {
        var start =
                (Start)
                        dialled(
                                host("d").seeds("a"),
                                D_BY_IP,
                                host("a").in("two").polledByQuorum("one", "e").reaching("d"));

        assertThat(start.layout().nodes()).extracting(NodeAddress::host).containsExactly("a", "e");
    }

    @Test
    void onlyMetaSeedsVote() {
        var start = (Start) decide(B, host("a").roles(INGEST), B, C);
        assertThat(start.owners()).extracting(NodeAddress::host).containsExactly("b");
    }

    @Test
    void applicantsStoreTheDataIfNoSeedHasTheIngestRole() {
        ClusterImage image =
                firstImage(
                        decide(
                                metaOnly(),
                                metaOnly()
                                        .applicants(
                                                D, host("e").named("d"), host("f").roles(QUERY))));
        assertThat(Objects.requireNonNull(image.topology()).hosts()).containsOnlyKeys("a", "d");
        assertThat(image.groups().values())
                .hasSize(6)
                .allSatisfy(
                        group -> assertThat(group.primary().uri()).startsWith("grpc://d:9400/"));
    }

    @Test
    void groupsFollowTheNodesOnlyIfEverySeedAllowsIt() {
        int current = FormatLevel.GROWING_GROUPS.number();
        FakeSeed a = host("a").groups(0);
        FakeSeed b = host("b").groups(0);
        ClusterConfig unset = configOf(decide(a, a, b, host("c").groups(0).roles(META)));
        // A seed of an older release reports twelve groups.
        ClusterConfig mixed = configOf(decide(a, a, b, host("c").groups(12)));

        assertThat(unset.firstImage("one", current).groupCounts())
                .isEqualTo(GroupCounts.growingFrom(2));
        assertThat(unset.firstImage("one", current - 1).groupCounts())
                .isEqualTo(GroupCounts.fixed(12));
        assertThat(mixed.firstImage("one", current).groupCounts()).isEqualTo(GroupCounts.fixed(12));
    }

    private static ClusterConfig configOf(BootstrapDecision decision) {
        return ClusterConfig.of(((Start) decision).layout());
    }

    private static FakeSeed metaOnly() {
        return host("a").seeds("a").roles(META);
    }

    private static ClusterImage firstImage(BootstrapDecision decision) {
        return configOf(decision).firstImage("one");
    }

    private static BootstrapDecision decide(FakeSeed self, FakeSeed... responding) {
        return dialled(self, null, responding);
    }

    private static BootstrapDecision dialled(
            FakeSeed self, @Nullable String dialBack, FakeSeed... responding) {
        return BootstrapPolicy.decide(self.local(), null, survey(self, dialBack, responding));
    }

    private static BootstrapDecision restart(FakeSeed self, FakeSeed... responding) {
        return BootstrapPolicy.decide(self.local(), CACHE, survey(self, null, responding));
    }

    private static SeedSurvey survey(
            FakeSeed self, @Nullable String dialBack, FakeSeed... responding) {
        var reports = new HashMap<String, HostStatus>();
        for (FakeSeed seed : responding) reports.put(seed.address, seed.report());
        var failures = new HashMap<String, String>();
        for (String seed : self.local().seeds()) {
            if (!reports.containsKey(seed)) failures.put(seed, "refused");
        }
        return new SeedSurvey(reports, failures, dialBack, true);
    }
}
