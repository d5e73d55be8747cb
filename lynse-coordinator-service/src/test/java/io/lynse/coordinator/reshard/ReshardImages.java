package io.lynse.coordinator.reshard;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.Durability;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/** Builds cluster images with collections of the database {@code db} in each phase. */
public record ReshardImages(ClusterImage image) {
    /** Returns a cluster of the groups sg0, sg1 and so on, each with one node. */
    public static ReshardImages shardNodes(int groups) {
        List<ShardGroupImage> all =
                IntStream.range(0, groups).mapToObj(ReshardImages::group).toList();
        return prepared(ClusterImage.initial("cluster", 60, Durability.DEFAULT, all));
    }

    /** Returns a cluster of the equal nodes n0, n1 and so on, with a replication factor of 3. */
    public static ReshardImages equalNodes(int nodes, int groups) {
        List<HostImage> hosts = IntStream.range(0, nodes).mapToObj(ReshardImages::host).toList();
        return prepared(ClusterImage.initial("cluster", 60, groups, 3, List.of(), hosts));
    }

    public ReshardImages create(String name, int dimension, int shards) {
        var spec = new CollectionSpec(dimension, ElementType.FLOAT32, null, shards);
        return after(new Command.DeclareCollection(new CollectionName("db", name), spec, null));
    }

    public ReshardImages start(String name, int shards) {
        return after(new Command.StartResharding(collection(name).id(), shards));
    }

    public ReshardImages advance(String name, Phase next) {
        CollectionImage collection = collection(name);
        long version = collection.requireResharding().version();
        return after(new Command.AdvanceResharding(collection.origin(), version, next));
    }

    public ReshardImages finish(String name) {
        CollectionImage collection = collection(name);
        long version = collection.requireResharding().version();
        return after(new Command.FinishResharding(collection.origin(), version));
    }

    public ReshardImages after(Command command) {
        ClusterImage next = image;
        for (MetadataRecord each : ((Decision.Accepted) Decision.decide(image, command)).records())
            next = next.apply(each);
        return new ReshardImages(next);
    }

    public CollectionImage collection(String name) {
        return Objects.requireNonNull(image.collection(new CollectionName("db", name)));
    }

    private static ReshardImages prepared(ClusterImage empty) {
        return new ReshardImages(empty)
                .after(new Command.RaiseFormatLevel(FormatLevel.RESHARDING.number()))
                .after(new Command.CreateDatabase("db"));
    }

    private static ShardGroupImage group(int number) {
        var primary = new MemberImage("http://n" + number + ":1", null);
        return new ShardGroupImage(
                new ShardGroupId("sg" + number), primary, new Epoch(1), 1, List.of());
    }

    private static HostImage host(int number) {
        String name = "n" + number;
        return new HostImage(
                name,
                new NodeId(name),
                "grpc://" + name + ":1",
                Set.of(HostRole.INGEST),
                "",
                false);
    }
}
