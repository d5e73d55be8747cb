package io.lynse.metadata;

import static io.lynse.metadata.HostRulesTest.after;
import static io.lynse.metadata.HostRulesTest.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.row.ElementType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

class GroupLayoutTest {

    @ParameterizedTest(name = "{0} hosts")
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 8, 9})
    void membersAndPrimariesAreSpreadEvenly(int hosts) {
        for (int groups = 1; groups <= 13; groups++) {
            for (int factor = 1; factor <= 4; factor++) {
                ClusterImage image = initial(groups, factor, hosts(hosts));
                int size = Math.min(factor, hosts);
                assertThat(image.durability()).isEqualTo(new Durability(true, Math.min(2, size)));
                assertThat(image.groups().values())
                        .hasSize(groups)
                        .allSatisfy(group ->
                                assertThat(hostsOf(image, group.members()))
                                        .hasSize(size)
                                        .doesNotHaveDuplicates());
                assertEven(image, members(image));
                assertEven(
                        image,
                        image.groups().values().stream().map(ShardGroupImage::primary).toList());
            }
        }
    }

    @Test
    void everyMemberHasItsOwnAllocatedSerial() {
        ClusterImage image = initial(12, 3, hosts(4));
        assertThat(members(image))
                .map(member ->
                        HostedUri.serial(HostedUri.parse(member.uri()).orElseThrow().member())
                                .orElseThrow())
                .doesNotHaveDuplicates()
                .allMatch(serial -> serial < topology(image).nextSerial());
    }

    @Test
    void theOrderOfHostsDoesNotMatter() {
        assertThat(initial(12, 3, hosts(5).reversed())).isEqualTo(initial(12, 3, hosts(5)));
    }

    @Test
    void membersOfAGroupAreInDifferentZones() {
        ClusterImage image =
                initial(
                        12,
                        3,
                        IntStream.range(0, 6)
                                .mapToObj(i -> host(i, HostRole.INGEST, "zone-" + i / 2))
                                .toList());
        assertThat(image.groups().values())
                .allSatisfy(group ->
                        assertThat(hostsOf(image, group.members()))
                                .map(HostImage::zone)
                                .doesNotHaveDuplicates());
    }

    @Test
    void onlyIngestHostsGetMembers() {
        HostImage ingest = host(1, HostRole.INGEST, "");
        ClusterImage image = initial(4, 3, List.of(host(0, HostRole.META, ""), ingest));
        assertThat(hostsOf(image, members(image))).containsOnly(ingest);
        assertThat(GroupLayout.groupsForNewCollection(image, 0)).hasSize(1);
    }

    @Test
    void rejectsImpossibleClusters() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> initial(0, 3, hosts(3)))
                .withMessageContaining("cluster.groups");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> initial(4, 0, hosts(3)))
                .withMessageContaining("replication_factor");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> initial(4, 3, List.of(host(0, HostRole.META, ""))))
                .withMessageContaining("cluster.roles");
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        initial(
                                4,
                                3,
                                List.of(host(0, HostRole.META, ""), host(0, HostRole.INGEST, ""))))
                .withMessageContaining("cluster.node_id");
    }

    @Test
    void collectionsFillUnusedGroupsWithPrimariesOnDifferentHosts() {
        ClusterImage image = after(initial(12, 3, hosts(3)), new Command.CreateDatabase("db"));
        for (int i = 0; i < 4; i++) {
            image =
                    after(
                            image,
                            new Command.DeclareCollection(
                                    new CollectionName("db", "c" + i),
                                    new CollectionSpec(4, ElementType.FLOAT32, null),
                                    null));
        }
        var used = new ArrayList<ShardGroupId>();
        for (CollectionImage collection : image.collections().values()) {
            List<ShardGroupId> groups = collection.table().groups();
            assertThat(
                            hostsOf(
                                    image,
                                    groups.stream()
                                            .map(image::group)
                                            .map(ShardGroupImage::primary)
                                            .toList()))
                    .hasSize(3)
                    .doesNotHaveDuplicates();
            used.addAll(groups);
        }
        assertThat(used).containsExactlyInAnyOrderElementsOf(image.groups().keySet());
    }

    @Test
    void aNewCollectionSkipsAGroupWhosePrimaryHostIsAlreadyChosen() {
        ClusterImage image = initial(4, 2, hosts(2));
        ShardGroupImage second = image.group(new ShardGroupId("g01"));
        image =
                image.apply(
                        new MetadataRecord.PrimaryPromoted(
                                second.id(),
                                second.replicas().getFirst().member(),
                                second.epoch().next(),
                                List.of(new ReplicaImage(second.primary(), ReplicaState.STALE)),
                                second.floorLsn()));
        assertThat(GroupLayout.groupsForNewCollection(image, 0))
                .map(ShardGroupId::value)
                .containsExactly("g00", "g03");
    }

    @Test
    void aCollectionSpansAllGroupsIfThereAreMoreHosts() {
        assertThat(GroupLayout.groupsForNewCollection(initial(2, 3, hosts(5)), 0)).hasSize(2);
    }

    @Test
    void theRequestedNumberOfShardsReplacesTheNumberOfHosts() {
        ClusterImage image = initial(12, 3, hosts(3));
        for (int shards : new int[] {1, 5, 12})
            assertThat(GroupLayout.groupsForNewCollection(image, shards)).hasSize(shards);
    }

    private static void assertEven(ClusterImage image, List<MemberImage> members) {
        List<HostImage> placed = hostsOf(image, members);
        var counts =
                topology(image).hosts().values().stream()
                        .mapToInt(host -> Collections.frequency(placed, host))
                        .summaryStatistics();
        assertThat(counts.getMax() - counts.getMin()).as("%s", members).isLessThanOrEqualTo(1);
    }

    private static List<MemberImage> members(ClusterImage image) {
        return image.groups().values().stream().flatMap(group -> group.members().stream()).toList();
    }

    private static List<HostImage> hostsOf(ClusterImage image, List<MemberImage> members) {
        return members.stream()
                .map(member -> topology(image).hostOf(member.uri()).orElseThrow())
                .toList();
    }

    private static ClusterImage initial(int groups, int factor, List<HostImage> hosts) {
        return ClusterImage.initial("cluster-1", 64, groups, factor, List.of("n0:9400"), hosts);
    }

    private static List<HostImage> hosts(int count) {
        return IntStream.range(0, count).mapToObj(i -> host(i, HostRole.INGEST, "")).toList();
    }

    private static HostImage host(int number, HostRole role, String zone) {
        return new HostImage(
                "n" + number,
                new NodeId("id-" + number),
                "grpc://n" + number + ":9400",
                Set.of(role),
                zone,
                false);
    }
}
