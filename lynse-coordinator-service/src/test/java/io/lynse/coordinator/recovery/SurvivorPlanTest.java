package io.lynse.coordinator.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.error.LynseError;
import io.lynse.error.ReasonCode;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.RaftRole;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The cluster has the hosts a, b and c, and one group with a member on each. The primary is on a.
 */
class SurvivorPlanTest {

    private static final UUID RAFT_GROUP = new UUID(1, 1);
    private static final ShardGroupId GROUP = new ShardGroupId("g00");
    private static final HostFinding LOST = new HostFinding.Lost("refused");
    private static final ClusterImage IMAGE = image();
    private static final long EPOCH = IMAGE.group(GROUP).epoch().value();

    @Test
    void theOnlySurvivorLeadsAloneInANewEpoch() {
        SurvivorPlan plan = plan(IMAGE, LOST, LOST, survivor("c", log("c", EPOCH, 9)));

        assertThat(plan.refusals()).isEmpty();
        assertThat(plan.voter()).isEqualTo(uri("c"));
        assertThat(members(plan)).containsExactly(member("c"));
        assertThat(plan.image().group(GROUP).epoch().value()).isGreaterThan(EPOCH);
        assertThat(plan.image().durability().minActiveMembers()).isEqualTo(1);
    }

    @Test
    void aFormingGroupIsOpenedOnlyIfAMemberSurvives() {
        var added = new ShardGroupId("g01");
        var primary = new MemberImage(uri("c") + "/g01-9", new NodeId("added"));
        ClusterImage forming =
                IMAGE.growing()
                        .apply(
                                new MetadataRecord.GroupPlaced(
                                        new ShardGroupImage(
                                                added, primary, new Epoch(1), 1, List.of()),
                                        9));
        MemberLog log = log("c", EPOCH, 9);
        var withMember =
                new HostFinding.Survivor(
                        owner("c", null, ""),
                        null,
                        forming,
                        Map.of(member("c"), log, primary.uri(), log("added", 1, 1)));

        assertThat(plan(forming, LOST, LOST, withMember).image().isForming(added)).isFalse();
        assertThat(
                        plan(forming, survivor("a", log("a", EPOCH, 9)), LOST, LOST)
                                .image()
                                .isForming(added))
                .isTrue();
    }

    @Test
    void theLeaseSkipsAheadAlthoughACacheHasNone() {
        SurvivorPlan plan = plan(IMAGE, LOST, LOST, survivor("c", log("c", EPOCH, 9)));

        assertThat(plan.image().lease().epoch().value()).isGreaterThanOrEqualTo(1_000_000);
    }

    @Test
    void theCatalogAndTheFormatLevelAreKept() {
        ClusterImage image =
                IMAGE.apply(new MetadataRecord.DatabaseCreated("db"))
                        .apply(new MetadataRecord.FormatLevelRaised(3));

        ClusterImage recovered = plan(image, LOST, LOST, survivor("c", log("c", EPOCH, 9))).image();

        assertThat(recovered.databases()).containsExactly("db");
        assertThat(recovered.formatLevel()).isEqualTo(3);
    }

    @Test
    void nothingIsLostIfTheLostHostsCouldNotAcknowledgeAWriteAlone() {
        HostFinding c = survivor("c", log("c", EPOCH, 9));

        assertThat(plan(IMAGE, LOST, survivor("b", log("b", EPOCH, 9)), c).losses()).isEmpty();
        assertThat(plan(IMAGE, LOST, new HostFinding.Empty(), c).losses()).hasSize(1);
    }

    @Test
    void theWriteMinimumStaysIfAReplacementIsWaiting() {
        SurvivorPlan plan =
                plan(IMAGE, new HostFinding.Empty(), LOST, survivor("c", log("c", EPOCH, 9)));

        assertThat(plan.image().durability().minActiveMembers()).isEqualTo(2);
    }

    @Test
    void theLongestLogLeadsAndTheOthersAreStale() {
        SurvivorPlan plan =
                plan(
                        IMAGE,
                        survivor("a", log("a", EPOCH, 8)),
                        survivor("b", log("b", EPOCH, 9)),
                        LOST);

        assertThat(members(plan)).containsExactly(member("b"), member("a"));
        assertThat(plan.image().group(GROUP).activeMembers()).hasSize(1);
    }

    @Test
    void aMemberThatIsNewerThanTheImageIsKeptAndCanLead() {
        String newer = uri("c") + "/g00-50";
        var host =
                new HostFinding.Survivor(
                        owner("c", null, ""), null, IMAGE, Map.of(newer, log("x", EPOCH + 1, 20)));

        SurvivorPlan plan =
                plan(IMAGE, survivor("a", log("a", EPOCH, 9)), voter("b", "x", null), host);

        assertThat(members(plan)).containsExactly(newer, member("a"));
        assertThat(plan.losses()).hasSize(1);
    }

    @Test
    void aStaleSurvivorNeedsTheOperatorsAcceptance() {
        var stale = new MemberImage(member("c"), new NodeId("c"));
        ClusterImage image =
                IMAGE.apply(
                        new MetadataRecord.ReplicaMarked(
                                GROUP, stale, ReplicaState.STALE, Lsn.NONE));

        assertThat(
                        plan(image, LOST, voter("b", "x", null), survivor("c", log("c", EPOCH, 9)))
                                .losses())
                .hasSize(1);
    }

    @Test
    void aCollectionThatTheImageLacksNeedsTheOperatorsAcceptance() {
        var epoch = new Epoch(EPOCH);
        var log =
                new MemberLog(
                        new NodeId("c"),
                        false,
                        epoch,
                        epoch,
                        new Lsn(9),
                        new Lsn(9),
                        DataIntegrity.INTACT,
                        IMAGE.nextCollectionId());

        assertThat(plan(IMAGE, LOST, voter("b", "x", null), survivor("c", log)).losses())
                .hasSize(1);
    }

    @Test
    void theCollectionIdsContinueAboveThoseOfTheSurvivors() {
        long skippedTo = 1L << 32;
        var epoch = new Epoch(EPOCH);
        var log =
                new MemberLog(
                        new NodeId("c"),
                        false,
                        epoch,
                        epoch,
                        new Lsn(9),
                        new Lsn(9),
                        DataIntegrity.INTACT,
                        skippedTo);

        SurvivorPlan plan =
                plan(
                        IMAGE.withFormatLevel(FormatLevel.DATA_SAFETY.number()),
                        LOST,
                        LOST,
                        survivor("c", log));

        assertThat(plan.image().nextCollectionId()).isGreaterThan(skippedTo);
    }

    @Test
    void anEmptyDiskAtAMembersAddressIsNeverPromoted() {
        SurvivorPlan plan = plan(IMAGE, LOST, LOST, survivor("c", log("wiped", EPOCH, 0)));

        assertThat(members(plan)).containsExactly(member("a"), member("b"), member("c"));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "two of three voters, a b c, true",
        "two of five voters, a b x y z, false",
        "removed voters, x, false"
    })
    void refusesWhileAQuorumHasTheMetadata(String when, String voters, boolean refused) {
        SurvivorPlan plan = plan(IMAGE, voter("a", voters, IMAGE), voter("b", voters, IMAGE), LOST);

        assertThat(plan.refusals()).hasSize(refused ? 1 : 0);
    }

    @Test
    void anInterruptedRecoveryCanStartAgain() {
        assertThat(plan(IMAGE, voter("a", "a", null), LOST, LOST).refusals()).isEmpty();
    }

    @Test
    void refusesWithoutASurvivorOrWithAnUnusableOne() {
        assertThat(plan(IMAGE, LOST, LOST, LOST).refusals()).hasSize(1);
        assertThat(
                        plan(
                                        IMAGE,
                                        voter("a", "a b c", IMAGE),
                                        new HostFinding.Unusable("old"),
                                        LOST)
                                .refusals())
                .hasSize(1);
    }

    @Test
    void aHostThatRejectsTheKeyDoesNotCountAsLost() {
        HostFinding c = survivor("c", log("c", EPOCH, 9));

        assertThat(
                        plan(
                                        IMAGE,
                                        HostFinding.ofFailedCall(
                                                new LynseError.Unavailable(
                                                        "a",
                                                        Duration.ZERO,
                                                        ReasonCode.KEY_REJECTED)),
                                        LOST,
                                        c)
                                .refusals())
                .hasSize(1);
        assertThat(
                        plan(
                                        IMAGE,
                                        HostFinding.ofFailedCall(
                                                new LynseError.Unavailable(
                                                        "a cannot be reached", Duration.ZERO)),
                                        LOST,
                                        c)
                                .refusals())
                .isEmpty();
    }

    @Test
    void refusesToDropAnInSyncMemberThatIsStillOpening() {
        SurvivorPlan plan = plan(IMAGE, LOST, opening("b"), survivor("c", log("c", EPOCH, 9)));

        assertThat(plan.refusals()).singleElement().asString().contains(member("b"));
    }

    @Test
    void aMemberThatNeverOpensStaysInAGroupWithoutOtherSurvivors() {
        SurvivorPlan plan = plan(IMAGE, LOST, opening("b"), LOST);

        assertThat(plan.refusals()).isEmpty();
        assertThat(plan.notes()).anyMatch(note -> note.contains(member("b")));
        assertThat(members(plan)).contains(member("b"));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "an uncommitted extra entry, 0, 9, b, 0",
        "a committed extra entry, 0, 10, a, 1",
        "an outdated in-sync set, 1, 9, a, 1"
    })
    void aCorruptMemberLeadsOnlyIfItMayHaveMoreAcknowledgedWrites(
            String when, int laterEpochs, long committed, String primary, int losses) {
        var corrupt =
                new MemberLog(
                        new NodeId("a"),
                        false,
                        new Epoch(EPOCH + laterEpochs),
                        new Epoch(EPOCH),
                        new Lsn(10),
                        new Lsn(committed),
                        DataIntegrity.CORRUPT,
                        0);

        SurvivorPlan plan =
                plan(IMAGE, survivor("a", corrupt), survivor("b", log("b", EPOCH, 9)), LOST);

        assertThat(members(plan).getFirst()).isEqualTo(member(primary));
        assertThat(plan.losses()).hasSize(losses);
    }

    @Test
    void aSecondAttemptStartsFromTheSavedImage(@TempDir Path directory) {
        ClusterImage logged = IMAGE.apply(new MetadataRecord.DatabaseCreated("db"));
        ClusterImage recovered = logged.recovered();
        new SavedImage(directory).save(logged);

        var saved = new SavedImage(directory);
        assertThat(saved.newest(IMAGE).databases()).containsExactly("db");
        assertThat(saved.newest(IMAGE).topology()).isEqualTo(logged.topology());
        assertThat(saved.newest(recovered)).isSameAs(recovered);
        saved.delete();
        assertThat(saved.newest(IMAGE)).isSameAs(IMAGE);
    }

    @Test
    void aRaftLogCanBeNewerThanEveryCache() {
        ClusterImage logged = IMAGE.apply(new MetadataRecord.DatabaseCreated("db"));

        assertThat(SurvivorPlan.newestImage(IMAGE, List.of(LOST, voter("a", "a b c", logged))))
                .isEqualTo(logged);
    }

    private static SurvivorPlan plan(
            ClusterImage image, HostFinding a, HostFinding b, HostFinding c) {
        return SurvivorPlan.decide(
                image, Map.of(uri("a"), a, uri("b"), b, uri("c"), c), Set.of(), 0);
    }

    private static List<String> members(SurvivorPlan plan) {
        return plan.image().group(GROUP).members().stream().map(MemberImage::uri).toList();
    }

    private static HostFinding survivor(String name, MemberLog log) {
        return new HostFinding.Survivor(
                owner(name, null, ""), null, IMAGE, Map.of(member(name), log));
    }

    private static HostFinding opening(String name) {
        return new HostFinding.Survivor(owner(name, null, ""), null, IMAGE, Map.of());
    }

    private static HostFinding voter(String name, String voters, @Nullable ClusterImage logged) {
        return new HostFinding.Survivor(owner(name, RAFT_GROUP, voters), logged, IMAGE, Map.of());
    }

    private static OwnerState owner(String name, @Nullable UUID group, String voters) {
        List<OwnerState.Owner> owners =
                Stream.of(voters.split(" ", -1))
                        .filter(voter -> !voter.isEmpty())
                        .map(voter -> new OwnerState.Owner(new NodeId(voter), voter + ":9400"))
                        .toList();
        return new OwnerState(
                new NodeId(name),
                group,
                null,
                RaftRole.NONE,
                owners,
                null,
                0,
                0,
                0,
                false,
                "one",
                "");
    }

    private static MemberLog log(String node, long epoch, long last) {
        return new MemberLog(
                new NodeId(node),
                false,
                new Epoch(epoch),
                new Epoch(epoch),
                new Lsn(last),
                Lsn.NONE,
                DataIntegrity.INTACT,
                0);
    }

    private static String uri(String host) {
        return "grpc://" + host + ":9400";
    }

    private static String member(String host) {
        return IMAGE.group(GROUP).members().stream()
                .map(MemberImage::uri)
                .filter(uri -> uri.startsWith(uri(host)))
                .findFirst()
                .orElseThrow();
    }

    private static ClusterImage image() {
        List<HostImage> hosts =
                Stream.of("a", "b", "c")
                        .map(name ->
                                new HostImage(
                                        name,
                                        new NodeId(name),
                                        uri(name),
                                        Set.of(HostRole.values()),
                                        "",
                                        false))
                        .toList();
        ClusterImage image = ClusterImage.initial("one", 16, 1, 3, List.of("a:9400"), hosts);
        for (MemberImage member : image.group(GROUP).members()) {
            var node = new NodeId(HostedUri.parse(member.uri()).orElseThrow().host());
            image =
                    image.apply(new MetadataRecord.NodeBound(GROUP, member.uri(), node))
                            .apply(
                                    new MetadataRecord.ReplicaMarked(
                                            GROUP,
                                            new MemberImage(member.uri(), node),
                                            ReplicaState.ACTIVE,
                                            Lsn.NONE));
        }
        return image;
    }
}
