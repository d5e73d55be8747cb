package io.lynse.tests.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.metadata.QuorumHealth;
import io.lynse.coordinator.reshard.GenerationCalls;
import io.lynse.coordinator.reshard.GenerationPart;
import io.lynse.coordinator.reshard.GroupGenerations;
import io.lynse.coordinator.routing.FailureReports;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.RetryTimeouts;
import io.lynse.coordinator.routing.RowPartition;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.coordinator.shardclient.control.GroupCatalog;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.coordinator.shardclient.data.EntryOutcome;
import io.lynse.coordinator.shardclient.data.GroupFence;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.coordinator.shardclient.data.ReadFence;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.BucketTable;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.Generation;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.Resharding;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.RequestId;
import io.lynse.model.reshard.ChangeCursor;
import io.lynse.model.reshard.ChangedKeys;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.CollectionAccess.Mode;
import io.lynse.model.reshard.ContentChecksum;
import io.lynse.model.reshard.KeyHashes;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.RealNode;
import io.lynse.tests.inprocess.ShardNodes;
import io.lynse.tls.Tls;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/**
 * Tests the calls of a resharding on real nodes. The source is in group {@code sg0}, which has a
 * replica. The target is also in {@code sg1}, whose only node is reached over HTTP.
 */
class GroupGenerationsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final ShardGroupId SECOND = new ShardGroupId("sg1");
    private static final Generation SOURCE =
            new Generation(RealGroup.COLLECTION, BucketTable.striped(List.of(RealGroup.ID), 8));
    private static final Generation TARGET =
            new Generation(
                    new CollectionId(2), BucketTable.striped(List.of(RealGroup.ID, SECOND), 8));
    private static final GenerationPart SOURCE_PART = GenerationPart.of(SOURCE).getFirst();
    private static final List<GenerationPart> TARGETS = GenerationPart.of(TARGET);
    private static final long VERSION = 5;

    /** The rows of each target part need several entries. */
    private static final int ROWS = 700;

    private static final int DIMENSION = 2_048;

    /** Larger than one gRPC message. */
    private static final int BLOB_BYTES = 5 << 20;

    private static final VectorField IMAGE =
            new VectorField("image", 2, ElementType.FLOAT16, mode("HNSW-L2"), IndexParameters.NONE);
    private static final CollectionImage COLLECTION =
            new CollectionImage(
                            SOURCE.id(),
                            new CollectionName("db", "c"),
                            0,
                            ElementType.FLOAT32,
                            null,
                            mode("HNSW-COS"),
                            "{\"m\":8}",
                            SOURCE.table(),
                            0,
                            List.of(IMAGE),
                            List.of(),
                            CollectionProperties.NONE,
                            SOURCE.id(),
                            null)
                    .withResharding(
                            new Resharding(Resharding.Phase.COPYING, VERSION, SOURCE, TARGET));

    @TempDir Path directory;

    private final ShardClients clients = ShardClients.overNetwork(null, Tls.NONE);
    private RealGroup first;
    private ShardNodes second;
    private GroupCalls groups;
    private GenerationCalls calls;
    private volatile ClusterImage image;
    private long writes;

    @BeforeEach
    void start() {
        first =
                new RealGroup(
                        directory.resolve("sg0"), FreePorts.find(2), UnaryOperator.identity());
        first.sendAssignment();
        first.createCollection(first.nodes.getFirst());
        ReplicationIT.awaitAllInSync(first);
        second = new ShardNodes(directory.resolve("sg1"), 1);
        ShardClient node = clients.at(second.uris().getFirst());
        var probed = (ProbeOutcome.Responded) node.probe(deadline());
        var group =
                new ShardGroupImage(
                        SECOND,
                        new MemberImage(node.address().uri(), probed.report().nodeId()),
                        new Epoch(1),
                        1,
                        List.of());
        publish(group);
        node.probe(new GroupAssignment(image, group, "", List.of()), deadline());
        node.updateTransport(
                new ProbeOutcome.NoResponse("the gRPC port is blocked", ProbeOutcome.Contact.NONE),
                true);
        groups =
                new GroupCalls(
                        new FixedAuthority(),
                        clients,
                        new NoFailures(),
                        new RetryTimeouts(TIMEOUT, TIMEOUT, TIMEOUT, TIMEOUT));
        calls = new GroupGenerations(groups);
        append(SECOND, OutgoingEntry.createDatabase("db"));
    }

    @AfterEach
    void stop() {
        groups.close();
        clients.close();
        ShardNodes.inParallel(List.of(first::close, second::close));
    }

    @Test
    void copiesACollectionAcrossAFailoverAndSwitchesIt() {
        fillSource();
        createTargets();
        ChangeCursor cursor = calls.readChanges(SOURCE_PART, ChangeCursor.NONE, deadline()).next();
        for (KeyKind kind : KeyKind.values())
            copy(kind, List.copyOf(hashes(List.of(SOURCE_PART), kind).keySet()));
        assertTargetEqualsSource(ROWS - 1, 41);

        deleteAndCompact(Ids.of(3, 4));
        append(RealGroup.ID, OutgoingEntry.deleteBlob(SOURCE.id(), "large", request()));
        ChangedKeys changes = calls.readChanges(SOURCE_PART, cursor, deadline());
        assertThat(changes)
                .isEqualTo(
                        new ChangedKeys(
                                changes.next(),
                                false,
                                Ids.of(3, 4).toList(),
                                List.of(RowId.of("large")),
                                false));
        failOver();
        assertThat(calls.readChanges(SOURCE_PART, changes.next(), deadline()).restarted()).isTrue();
        for (KeyKind kind : KeyKind.values()) copy(kind, changes.keys(kind));
        assertTargetEqualsSource(ROWS - 3, 40);

        buildIndexesOnce();
        switchAccess();
    }

    private void fillSource() {
        first.nodes.getFirst().write(first.fence(), first.addRowsEntry(0, ROWS, DIMENSION)).join();
        var images =
                new AttachmentBatch.Named(
                        Ids.of(1, 2),
                        IMAGE.name(),
                        Vectors.of(new float[] {3, 0}, new float[] {1, 0}));
        append(
                RealGroup.ID,
                OutgoingEntry.attachNamed(SOURCE.id(), images, IMAGE.elementType(), request()));
        deleteAndCompact(Ids.of(ROWS - 1));
        var content = new byte[BLOB_BYTES];
        new Random(1).nextBytes(content);
        append(
                RealGroup.ID,
                OutgoingEntry.writeBlob(SOURCE.id(), "large", ByteBuffer.wrap(content), request()));
        for (int length = 0; length < 40; length++) {
            append(
                    RealGroup.ID,
                    OutgoingEntry.writeBlob(
                            SOURCE.id(),
                            "small" + length,
                            ByteBuffer.wrap(content, 0, length),
                            request()));
        }
    }

    private void createTargets() {
        var receiving = new CollectionAccess(Mode.RECEIVING, VERSION);
        assertThat(calls.readAccess(SOURCE_PART, deadline())).isEqualTo(CollectionAccess.INITIAL);
        for (GenerationPart part : TARGETS) {
            assertThat(calls.readAccess(part, deadline())).isEqualTo(CollectionAccess.MISSING);
            calls.create(part, COLLECTION, receiving, deadline());
            assertThat(calls.readAccess(part, deadline())).isEqualTo(receiving);
        }
        GroupCatalog catalog = catalog(RealGroup.ID);
        assertThat(catalog.access())
                .isEqualTo(Map.of(SOURCE.id(), CollectionAccess.INITIAL, TARGET.id(), receiving));
        assertThat(catalog.collections()).extracting(CollectionInfo::indexMode).containsOnlyNulls();
        assertThat(first.nodes.getFirst().engine().generations().stats(TARGET.id()).maxId())
                .as("the id of the compacted row stays used")
                .isEqualTo(ROWS - 1);
    }

    private void failOver() {
        ReplicationIT.awaitAllInSync(first);
        first.promote(first.nodes.getLast());
        first.sendAssignment();
        publish(image.group(SECOND));
    }

    private void buildIndexesOnce() {
        for (GenerationPart part : TARGETS) {
            await().atMost(TIMEOUT).until(() -> calls.buildIndexes(part, COLLECTION, deadline()));
            assertThat(catalog(part.group()).vectorFields())
                    .containsEntry(TARGET.id(), List.of(IMAGE));
            assertThat(catalog(part.group()).indexParameters())
                    .containsEntry(
                            TARGET.id(),
                            OutgoingEntry.indexParameters(COLLECTION, mode("HNSW-COS")));
        }
        // A group without replicas appends no checksum entries.
        Lsn before = lastLsnOfSecondGroup();
        assertThat(calls.buildIndexes(TARGETS.getLast(), COLLECTION, deadline())).isTrue();
        assertThat(lastLsnOfSecondGroup()).isEqualTo(before);
    }

    private void switchAccess() {
        calls.setAccess(SOURCE_PART, new CollectionAccess(Mode.SEALED, VERSION + 1), deadline());
        var fence = new GroupFence(RealGroup.ID, first.image().epoch());
        assertThat(
                        clients.at(first.image().primary().uri())
                                .append(
                                        fence,
                                        OutgoingEntry.markRows(
                                                SOURCE.id(), Ids.of(1), true, request()),
                                        deadline()))
                .isEqualTo(new EntryOutcome.Rejected<>(new LynseError.Sealed(SOURCE.id())));
        TARGETS.forEach(part ->
                calls.setAccess(part, new CollectionAccess(Mode.OPEN, VERSION + 1), deadline()));
        assertFails(LynseError.Conflict.class, () -> copy(KeyKind.ROWS, List.of(RowId.of(1))));
        assertFails(
                LynseError.Conflict.class,
                () ->
                        calls.setAccess(
                                SOURCE_PART, new CollectionAccess(Mode.OPEN, VERSION), deadline()));
        ReplicationIT.awaitAllInSync(first);
        calls.setAccess(SOURCE_PART, new CollectionAccess(Mode.RETIRED, VERSION + 1), deadline());

        var read = new ReadFence(RealGroup.ID, fence.epoch(), ReadFence.ReadConsistency.DEFAULT);
        for (RealNode member : first.nodes) {
            ShardClient client = clients.at(member.uri);
            Runnable readSource = () -> client.describe(read, SOURCE.id(), false, deadline());
            assertFails(LynseError.Sealed.class, () -> RealGroup.retryWhileRefused(readSource));
            long rows = calls.readChecksum(TARGETS.getFirst(), deadline()).rows();
            RealGroup.retryWhileRefused(() ->
                    assertThat(client.describe(read, TARGET.id(), false, deadline()).rows())
                            .isEqualTo(rows));
        }
        assertTargetEqualsSource(ROWS - 3, 40);
    }

    private void assertTargetEqualsSource(long rows, long blobs) {
        for (KeyKind kind : KeyKind.values()) {
            assertThat(hashes(TARGETS, kind)).isEqualTo(hashes(List.of(SOURCE_PART), kind));
            for (GenerationPart part : TARGETS) {
                Ids keys = Ids.of(List.copyOf(hashes(List.of(part), kind).keySet()));
                assertThat(RowPartition.of(COLLECTION.in(TARGET), keys))
                        .extracting(RowPartition.Part::group)
                        .containsExactly(part.group());
            }
        }
        ContentChecksum source = calls.readChecksum(SOURCE_PART, deadline());
        assertThat(
                        TARGETS.stream()
                                .map(part -> calls.readChecksum(part, deadline()))
                                .reduce(ContentChecksum.EMPTY, ContentChecksum::plus))
                .isEqualTo(new ContentChecksum(rows, blobs, source.sum()))
                .isEqualTo(source);
    }

    private Map<RowId, Long> hashes(List<GenerationPart> parts, KeyKind kind) {
        var all = new HashMap<RowId, Long>();
        for (GenerationPart part : parts) {
            KeyHashes page = calls.listHashes(part, kind, null, 300, deadline());
            while (true) {
                page.entries()
                        .forEach(entry -> assertThat(all.put(entry.key(), entry.hash())).isNull());
                if (!page.more()) break;
                page =
                        calls.listHashes(
                                part, kind, page.entries().getLast().key(), 300, deadline());
            }
        }
        return all;
    }

    private void copy(KeyKind kind, List<RowId> keys) {
        calls.copy(COLLECTION.in(SOURCE), COLLECTION.in(TARGET), kind, keys, VERSION, deadline());
    }

    private void deleteAndCompact(Ids ids) {
        append(RealGroup.ID, OutgoingEntry.markRows(SOURCE.id(), ids, true, request()));
        append(RealGroup.ID, OutgoingEntry.compact(SOURCE.id(), request().writeId()));
    }

    private void append(ShardGroupId group, OutgoingEntry entry) {
        groups.write(
                group,
                TIMEOUT,
                deadline(),
                (node, fence, attempt) -> node.append(fence, entry, attempt));
    }

    private GroupCatalog catalog(ShardGroupId group) {
        return groups.onPrimary(group, TIMEOUT, deadline(), ShardClient::listCollections);
    }

    private Lsn lastLsnOfSecondGroup() {
        return ((ProbeOutcome.Responded) clients.at(second.uris().getFirst()).probe(deadline()))
                .report()
                .lastLsn();
    }

    private void publish(ShardGroupImage secondGroup) {
        image =
                ClusterImage.initial(
                        first.metadata.image().clusterId(),
                        8,
                        Durability.DEFAULT,
                        List.of(first.image(), secondGroup));
    }

    private RequestId request() {
        return new RequestId(
                ByteBuffer.allocate(RequestId.WRITE_ID_BYTES).putLong(++writes).array(), 0);
    }

    private static IndexMode mode(String text) {
        return IndexMode.parse(text).orElseThrow();
    }

    private static Deadline deadline() {
        return Deadline.after(TIMEOUT);
    }

    private static void assertFails(Class<? extends LynseError> error, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        thrown -> assertThat(thrown.error()).isInstanceOf(error));
    }

    /** Provides the image that the test has published. */
    private final class FixedAuthority implements MetadataAuthority {
        @Override
        public ClusterImage image() {
            return image;
        }

        @Override
        public ClusterImage awaitNewer(ClusterImage known, Deadline deadline) {
            LockSupport.parkNanos(deadline.remainingNanos());
            return image;
        }

        @Override
        public ClusterImage awaitChange(ClusterImage known, Deadline deadline) {
            return awaitNewer(known, deadline);
        }

        @Override
        public ClusterImage confirmedImage(Deadline deadline) {
            return image;
        }

        @Override
        public Accepted propose(Command command, Deadline deadline) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<String> owners() {
            return List.of();
        }

        @Override
        public QuorumHealth quorumHealth() {
            return new QuorumHealth(List.of(), null);
        }

        @Override
        public void close() {}
    }

    private static final class NoFailures implements FailureReports {
        @Override
        public void reportNode(String uri) {}

        @Override
        public void reportCatalog(ShardGroupId group) {}

        @Override
        public boolean isUnresponsive(String uri) {
            return false;
        }

        @Override
        public Lsn committedLsn(ShardGroupId group) {
            return Lsn.NONE;
        }

        @Override
        public String unavailableReason(ShardGroupId group) {
            return "";
        }
    }
}
