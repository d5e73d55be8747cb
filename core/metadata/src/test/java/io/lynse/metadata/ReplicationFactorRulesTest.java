package io.lynse.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.error.LynseError;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

class ReplicationFactorRulesTest {

    private static final ClusterImage UNCONFIRMED =
            ClusterImage.initial(
                    "cluster",
                    8,
                    1,
                    3,
                    List.of(),
                    Stream.of("a", "b", "c").map(ReplicationFactorRulesTest::host).toList());
    private static final ClusterImage THREE =
            UNCONFIRMED.apply(
                    new MetadataRecord.FormatLevelRaised(FormatLevel.RESHARDING.number()));

    @ParameterizedTest(name = "minimum {0}, then the factors {1}")
    @CsvSource({
        "2, 5,     2, false",
        "2, 2,     2, false",
        "3, 2,     2, false",
        "2, 1,     1, false",
        "2, 1 3,   1, true",
        "2, 1 2 3, 1, true",
        "2, 1 3 1, 1, false",
        "1, 5,     1, false"
    })
    void theMinimumFollowsTheFactor(int before, String factors, int minimum, boolean raises) {
        ClusterImage image = THREE.apply(new MetadataRecord.MinActiveMembersSet(before));
        for (String factor : factors.split(" ", -1)) {
            image = withFactor(image, Integer.parseInt(factor));
            assertThat(topology(image).replicationFactor()).hasToString(factor);
        }

        assertThat(image.durability().minActiveMembers()).isEqualTo(minimum);
        assertThat(topology(image).raisesMinimum()).isEqualTo(raises);
    }

    @Test
    void aPendingRaiseSurvivesTheWireOtherChangesAndARecovery() {
        ClusterImage image =
                after(withFactor(withFactor(THREE, 1), 3), new Command.RegisterHost(host("d")));

        assertThat(
                        topology(ImageWire.fromBytes(ImageWire.toBytes(image)).recovered())
                                .raisesMinimum())
                .isTrue();
    }

    @Test
    void anOperatorCancelsThePendingRaiseBySettingTheMinimum() {
        ClusterImage image = withFactor(withFactor(THREE, 1), 2);

        assertThat(topology(after(image, new Command.SetMinActiveMembers(1))).raisesMinimum())
                .isFalse();
    }

    @Test
    void aDelayedRaiseOfTheMinimumCannotExceedALoweredFactor() {
        assertRejected(
                withFactor(THREE, 1),
                new Command.SetMinActiveMembers(2),
                LynseError.InvalidArgument.class);
    }

    @Test
    void aRemovalThatWasDecidedUnderALowerFactorIsRejected() {
        ClusterImage lowered = withFactor(THREE, 2);
        ShardGroupImage group = lowered.groups().values().iterator().next();
        var retire =
                new Command.RetireReplica(
                        group.id(), group.replicas().getFirst().member().uri(), group.version());

        assertThat(Decision.decide(lowered, retire)).isInstanceOf(Decision.Accepted.class);
        assertRejected(withFactor(lowered, 3), retire, LynseError.Conflict.class);
    }

    @Test
    void aDelayedRaiseNeverLowersTheFactor() {
        ClusterImage five = withFactor(THREE, 5);

        assertRejected(five, new Command.SetReplicationFactor(3, 4), LynseError.Conflict.class);
        assertThat(Decision.decide(five, new Command.SetReplicationFactor(3, 5)))
                .isEqualTo(Decision.noChange());
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 10})
    void rejectsAFactorOutOfRange(int factor) {
        assertRejected(
                THREE,
                new Command.SetReplicationFactor(3, factor),
                LynseError.InvalidArgument.class);
    }

    @Test
    void needsTheFormatLevelAndEqualNodes() {
        var lower = new Command.SetReplicationFactor(3, 2);
        ClusterImage configured =
                ClusterImage.initial(
                                "cluster",
                                8,
                                Durability.DEFAULT,
                                List.copyOf(THREE.groups().values()))
                        .apply(
                                new MetadataRecord.FormatLevelRaised(
                                        FormatLevel.RESHARDING.number()));

        assertRejected(UNCONFIRMED, lower, LynseError.Conflict.class);
        assertRejected(configured, lower, LynseError.Conflict.class);
    }

    private static void assertRejected(
            ClusterImage image, Command command, Class<? extends LynseError> kind) {
        assertThat(Decision.decide(image, command))
                .isInstanceOfSatisfying(
                        Decision.Rejected.class,
                        rejected -> assertThat(rejected.error()).isInstanceOf(kind));
    }

    private static ClusterImage withFactor(ClusterImage image, int factor) {
        return after(
                image,
                new Command.SetReplicationFactor(topology(image).replicationFactor(), factor));
    }

    private static ClusterImage after(ClusterImage image, Command command) {
        for (MetadataRecord record :
                ((Decision.Accepted) Decision.decide(image, command)).records()) {
            image = image.apply(record);
        }
        return image;
    }

    private static Topology topology(ClusterImage image) {
        return Objects.requireNonNull(image.topology());
    }

    private static HostImage host(String name) {
        return new HostImage(
                name,
                new NodeId(name),
                "grpc://" + name + ":9400",
                Set.of(HostRole.INGEST),
                "",
                false);
    }
}
