package io.lynse.tests.replication;

import static org.awaitility.Awaitility.await;

import io.lynse.engine.EngineSettings;
import io.lynse.engine.apply.EntryDecoder;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.tests.inprocess.RealNode;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.EntryType;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * A shard group of real nodes. The test acts as the coordinator: it sends assignments and promotes
 * members. The first node is the initial primary, and all others start out of sync.
 */
final class RealGroup implements AutoCloseable {

    static final ShardGroupId ID = new ShardGroupId("sg0");
    static final CollectionId COLLECTION = new CollectionId(1);

    final List<RealNode> nodes = new ArrayList<>();
    final InMemoryGroupMetadata metadata;
    private long clock = 1;

    RealGroup(Path directory, List<Integer> ports, UnaryOperator<EngineSettings> engineSettings) {
        this(directory, ports, engineSettings, Durability.DEFAULT);
    }

    RealGroup(
            Path directory,
            List<Integer> ports,
            UnaryOperator<EngineSettings> engineSettings,
            Durability durability) {
        List<ReplicaImage> replicas =
                ports.stream()
                        .skip(1)
                        .map(port ->
                                new ReplicaImage(
                                        new MemberImage("http://127.0.0.1:" + port, null),
                                        ReplicaState.STALE))
                        .toList();
        metadata =
                new InMemoryGroupMetadata(
                        new ShardGroupImage(
                                ID,
                                new MemberImage("http://127.0.0.1:" + ports.getFirst(), null),
                                new Epoch(1),
                                1,
                                replicas),
                        durability);
        for (int port : ports) {
            nodes.add(
                    new RealNode(directory.resolve("node" + port), port, metadata, engineSettings));
        }
        for (RealNode node : nodes) {
            node.start();
            metadata.apply(new Command.BindNode(ID, node.uri, node.id()));
        }
    }

    ShardGroupImage image() {
        return metadata.image().group(ID);
    }

    ReplicaState state(RealNode node) {
        return image().replicas().stream()
                .filter(replica -> replica.member().uri().equals(node.uri))
                .findFirst()
                .orElseThrow()
                .state();
    }

    Fence fence() {
        return new Fence(ID, image().epoch());
    }

    /** Sends the current assignment to every running node. */
    void sendAssignment() {
        for (RealNode node : nodes) if (node.isUp()) node.probe(view());
    }

    GroupView view() {
        ClusterImage cluster = metadata.image();
        ShardGroupImage group = cluster.group(ID);
        return new GroupView(
                cluster.clusterId(),
                ID,
                group.epoch(),
                cluster.metaEpoch(),
                group.version(),
                member(group.primary()),
                group.replicas().stream()
                        .map(replica ->
                                new GroupView.Replica(member(replica.member()), replica.state()))
                        .toList(),
                "",
                List.of("http://in-memory:1"),
                cluster.durability());
    }

    private static GroupView.Member member(MemberImage member) {
        return new GroupView.Member(member.uri(), member.nodeId());
    }

    /** Probes the node, as a coordinator does, and then promotes it. */
    void promote(RealNode node) {
        if (node.isUp()) node.probe(view());
        metadata.apply(new Command.Promote(ID, node.identity(), image().epoch(), image().epoch()));
    }

    /** Creates the database and the collection. */
    void createCollection(RealNode primary) {
        primary.write(
                        fence(),
                        entry(
                                EntryType.CREATE_DATABASE,
                                CreateDatabase.newBuilder()
                                        .setDatabase("db")
                                        .build()
                                        .toByteString()
                                        .asReadOnlyByteBuffer()))
                .join();
        var createCollection =
                CreateCollection.newBuilder()
                        .setDatabase("db")
                        .setCollection("c")
                        .setCollectionId(COLLECTION.value())
                        .setElementType(Wire.elementType(ElementType.FLOAT32));
        primary.write(
                        fence(),
                        entry(
                                EntryType.CREATE_COLLECTION,
                                createCollection.build().toByteString().asReadOnlyByteBuffer()))
                .join();
    }

    /** Returns an entry that adds rows with ids starting at {@code firstId}. */
    ParsedEntry addRowsEntry(long firstId, int count, int dimension) {
        UUID id = UUID.randomUUID();
        byte[] writeId =
                ByteBuffer.allocate(16)
                        .putLong(id.getMostSignificantBits())
                        .putLong(id.getLeastSignificantBits())
                        .array();
        var vectors = new float[count][dimension];
        for (int row = 0; row < count; row++) vectors[row][row % dimension] = firstId + row + 1;
        var batch =
                new RowBatch(
                        WriteKind.ADD,
                        Vectors.of(vectors),
                        Ids.range(firstId, count),
                        FieldBlock.NONE);
        return entry(
                EntryType.WRITE_ROWS,
                Wire.writeRows(COLLECTION, batch, clock++, writeId)
                        .toByteString()
                        .asReadOnlyByteBuffer());
    }

    CompletableFuture<ApplyResult> add(RealNode primary, long id) {
        return primary.write(fence(), addRowsEntry(id, 1, 2));
    }

    static ParsedEntry entry(EntryType type, ByteBuffer payload) {
        return EntryDecoder.parse(type.getNumber(), 1, payload);
    }

    static boolean hasApplied(RealNode node, Lsn lsn) {
        return node.engine().appliedLsn().compareTo(lsn) >= 0;
    }

    /**
     * Runs reads of one member, and repeats them while it refuses with NotPrimary. A replica does
     * so after a second without a message from its primary, which a pause of this JVM can cause. A
     * coordinator would try another member. Any other failure is thrown at once.
     */
    static void retryWhileRefused(Runnable reads) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptionsMatching(thrown ->
                        thrown instanceof LynseException refusal
                                && refusal.error() instanceof LynseError.NotPrimary)
                .until(() -> {
                    reads.run();
                    return true;
                });
    }

    @Override
    public void close() {
        nodes.forEach(RealNode::close);
    }
}
