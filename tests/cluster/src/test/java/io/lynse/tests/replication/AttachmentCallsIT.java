package io.lynse.tests.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.coordinator.shardclient.data.BlobClient;
import io.lynse.coordinator.shardclient.data.GroupFence;
import io.lynse.coordinator.shardclient.data.GroupHits;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.coordinator.shardclient.data.PageClient;
import io.lynse.coordinator.shardclient.data.ReadFence;
import io.lynse.coordinator.shardclient.data.ReadFence.ReadConsistency;
import io.lynse.coordinator.shardclient.data.SearchClient;
import io.lynse.coordinator.shardclient.data.ValueClient;
import io.lynse.coordinator.shardclient.transport.Transport;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.BucketTable;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.attachment.SparseStatistics;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.RequestId;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.Hits;
import io.lynse.model.search.OrderedId;
import io.lynse.model.search.Query;
import io.lynse.model.search.ValueCount;
import io.lynse.model.search.ValueOrder;
import io.lynse.model.text.Language;
import io.lynse.model.text.TextQuery;
import io.lynse.model.text.TextStatistics;
import io.lynse.model.version.FormatLevel;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.log.RetentionLimits;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.RealNode;
import io.lynse.tests.inprocess.ShardNodes;
import io.lynse.tls.Tls;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;

/**
 * Tests the calls for text, attached vectors, pages and blobs between the coordinator's client and
 * real members.
 */
class AttachmentCallsIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final CollectionId COLLECTION = RealGroup.COLLECTION;
    private static final VectorField IMAGE =
            new VectorField(
                    "image",
                    2,
                    ElementType.FLOAT16,
                    IndexMode.parse("FLAT-L2").orElseThrow(),
                    IndexParameters.NONE);
    private static final Query.Options TOP = new Query.Options(10, true, 0);
    private static final Query NEAR_ORIGIN =
            new Query(new float[2], TOP.withMetric(IMAGE.metric()));
    private static final TextQuery RED =
            new TextQuery("red", List.of("text"), 10, true, new Condition("n > 0"));
    private static final RowScope LIVE = new RowScope(null, RowScope.Tombstones.EXCLUDE);
    private static final Ids IDS =
            Ids.of(List.of(RowId.of(1), RowId.of("two"), RowId.of(3), RowId.of(4)));

    /** Larger than one gRPC message. */
    private static final int BLOB_BYTES = 5 << 20;

    @TempDir Path directory;

    private final ShardClients clients = ShardClients.overNetwork(null, Tls.NONE);
    private final RequestMemory memory = RequestMemory.unbounded();
    private final GroupFence fence = new GroupFence(RealGroup.ID, new Epoch(1));
    private final byte[] blob = new byte[BLOB_BYTES];
    private long writes;

    @AfterEach
    void close() {
        clients.close();
    }

    @Test
    void replicaServesTheSameDataAfterReplicationAndAfterRebuild() {
        try (var group =
                new RealGroup(
                        directory,
                        FreePorts.find(2),
                        settings ->
                                settings.toBuilder()
                                        .retention(RetentionLimits.DEFAULT.withoutFollowers())
                                        .build())) {
            RealNode primary = group.nodes.getFirst();
            RealNode replica = group.nodes.getLast();
            group.sendAssignment();
            group.createCollection(primary);
            ReplicationIT.awaitAllInSync(group);
            writeData(clients.at(primary.uri));
            assertData(clients.at(primary.uri));
            RealGroup.retryWhileRefused(() -> assertData(clients.at(replica.uri)));
            awaitEqualChecksums(group, primary);
            assertFenced(clients.at(primary.uri));

            ReplicatedLog before = replica.engine().log();
            replica.markForRebuild(group.fence());
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> !before.equals(replica.engine().log()));
            ReplicationIT.awaitAllInSync(group);
            assertThat(
                            append(
                                    clients.at(primary.uri),
                                    OutgoingEntry.deleteBlob(COLLECTION, "absent", request())))
                    .isZero();
            awaitEqualChecksums(group, primary);
            assertThat(replica.engine().log().firstLsn())
                    .as("the log starts at the snapshot's checkpoint")
                    .isGreaterThan(new Lsn(1));
            RealGroup.retryWhileRefused(() -> assertData(clients.at(replica.uri)));
            assertThat(replica.engine().vectorFields(COLLECTION)).containsExactly(IMAGE);
        }
    }

    @Test
    void nodeReportsItsLevelAndServesEveryCallOverHttp() {
        try (var nodes = new ShardNodes(directory, 1)) {
            ShardClient node = clients.at(nodes.addresses().getFirst().uri());
            var group =
                    new ShardGroupImage(
                            RealGroup.ID,
                            new MemberImage(node.address().uri(), null),
                            fence.epoch(),
                            1,
                            List.of());
            ClusterImage image = new InMemoryGroupMetadata(group, Durability.DEFAULT).image();
            assertThat(node.probe(new GroupAssignment(image, group, "", List.of()), deadline()))
                    .isInstanceOfSatisfying(
                            ProbeOutcome.Responded.class,
                            probe ->
                                    assertThat(probe.report().formatLevel())
                                            .isEqualTo(FormatLevel.CURRENT.number()));
            node.updateTransport(
                    new ProbeOutcome.NoResponse(
                            "the gRPC port is blocked", ProbeOutcome.Contact.NONE),
                    true);
            assertThat(node.transport()).isEqualTo(Transport.HTTP);

            append(node, OutgoingEntry.createDatabase("db"));
            append(
                    node,
                    OutgoingEntry.create(
                            new CollectionImage(
                                    COLLECTION,
                                    new CollectionName("db", "c"),
                                    2,
                                    ElementType.FLOAT32,
                                    null,
                                    null,
                                    CollectionImage.NO_PARAMETERS,
                                    BucketTable.of(List.of(RealGroup.ID)),
                                    0)));
            writeData(node);
            assertData(node);
        }
    }

    private void writeData(ShardClient primary) {
        List<String> texts = List.of("red fox", "red red wine", "blue whale", "red herring");
        var fields = new ArrayList<@Nullable Fields>();
        for (String text : texts)
            fields.add(Fields.of(Map.of("n", fields.size() + 1L, "text", text)));
        var rows =
                new RowBatch(
                        WriteKind.ADD, Vectors.of(new float[4][2]), IDS, FieldBlock.of(fields));
        append(
                primary,
                OutgoingEntry.writeRows(COLLECTION, rows, new int[] {0, 1, 2, 3}, 1, request()));
        append(primary, OutgoingEntry.defineVectorField(COLLECTION, IMAGE, false, request()));
        assertThat(primary.listCollections(fence, deadline()).vectorFields())
                .isEqualTo(Map.of(COLLECTION, List.of(IMAGE)));

        var images =
                new AttachmentBatch.Named(
                        ids(0, 1), "image", Vectors.of(new float[] {3, 0}, new float[] {1, 0}));
        OutgoingEntry attach =
                OutgoingEntry.attachNamed(COLLECTION, images, IMAGE.elementType(), request());
        assertThat(append(primary, attach)).isEqualTo(2);
        assertThat(append(primary, attach)).as("a retry").isEqualTo(2);
        var sparse = new AttachmentBatch.Sparse(ids(1, 2), List.of(sparse(2), sparse(3)));
        assertThat(append(primary, OutgoingEntry.attachSparse(COLLECTION, sparse, request())))
                .isEqualTo(2);
        assertThat(
                        append(
                                primary,
                                OutgoingEntry.deleteMatching(
                                        COLLECTION, IDS, new Condition("n > 3"), request())))
                .isEqualTo(1);

        new Random(1).nextBytes(blob);
        append(
                primary,
                OutgoingEntry.writeBlob(COLLECTION, "large", ByteBuffer.wrap(blob), request()));
        for (String key : List.of("small", "removed")) {
            append(
                    primary,
                    OutgoingEntry.writeBlob(
                            COLLECTION, key, ByteBuffer.wrap(blob, 0, 3), request()));
        }
        assertThat(append(primary, OutgoingEntry.deleteBlob(COLLECTION, "removed", request())))
                .isEqualTo(1);
    }

    private void assertData(ShardClient member) {
        var read = new ReadFence(fence.group(), fence.epoch(), ReadConsistency.DEFAULT);
        assertSearches(member.searches(), read);
        assertPages(member.pages(), read);
        assertBlobs(member.blobs(), read);
        assertValues(member.values(), read);
    }

    private void assertValues(ValueClient values, ReadFence read) {
        assertThat(
                        values.facet(
                                read,
                                COLLECTION,
                                "n",
                                new Condition("n > 1"),
                                5,
                                memory,
                                deadline()))
                .containsExactly(new ValueCount(2L, 1), new ValueCount(3L, 1));
        var order = new ValueOrder("n", ValueOrder.Kind.NUMBER, true, 4.5);
        assertThat(
                        values.orderBy(
                                read,
                                COLLECTION,
                                order,
                                new Condition("n <> 2"),
                                5,
                                memory,
                                deadline()))
                .containsExactly(new OrderedId(IDS.get(2), 3L), new OrderedId(IDS.get(0), 1L));
    }

    private void assertSearches(SearchClient searches, ReadFence read) {
        TextStatistics local = searches.textStatistics(read, COLLECTION, RED, memory, deadline());
        assertThat(local).isEqualTo(new TextStatistics(3, 7, Map.of("red", 2L)));
        Hits red = searches.searchText(read, COLLECTION, RED, null, memory, deadline());
        assertThat(red.ids().toList()).isEqualTo(ids(1, 0).toList());
        assertThat(Objects.requireNonNull(red.fields().get(0)).toMap())
                .containsEntry("text", "red red wine");
        var plural =
                new TextQuery("reds", RED.fields(), 10, false, RED.where())
                        .withLanguage(Language.ENGLISH);
        assertThat(searches.textStatistics(read, COLLECTION, plural, memory, deadline()))
                .isEqualTo(local);
        assertThat(searches.searchText(read, COLLECTION, plural, null, memory, deadline()).scores())
                .isEqualTo(red.scores());
        TextStatistics global = local.plus(new TextStatistics(300, 700, Map.of()));
        assertThat(
                        searches.searchText(read, COLLECTION, RED, global, memory, deadline())
                                .scores()[0])
                .as("the term is rarer in the whole collection")
                .isGreaterThan(red.scores()[0]);

        assertThat(
                        searches.searchSparse(
                                        read, COLLECTION, null, sparse(2), TOP, memory, deadline())
                                .scores())
                .containsExactly(6, 4);
        assertThat(
                        searches.sparseStatistics(
                                read, COLLECTION, null, sparse(2), null, memory, deadline()))
                .isEqualTo(new SparseStatistics(2, List.of(2L)));
        var corpus = new Condition("n < 3");
        assertThat(
                        searches.sparseStatistics(
                                read, COLLECTION, null, sparse(2), corpus, memory, deadline()))
                .isEqualTo(new SparseStatistics(1, List.of(1L)));
        assertThat(
                        searches.searchSparse(
                                        read,
                                        COLLECTION,
                                        "other",
                                        sparse(2),
                                        TOP,
                                        memory,
                                        deadline())
                                .size())
                .isZero();
        assertThat(
                        searches.sparseStatistics(
                                read,
                                COLLECTION,
                                "other",
                                SparseVector.keepingZeros(new long[] {7}, new float[1]),
                                null,
                                memory,
                                deadline()))
                .isEqualTo(new SparseStatistics(0, List.of(0L)));
        GroupHits images =
                searches.searchVectorField(
                        read, COLLECTION, "image", NEAR_ORIGIN, memory, deadline());
        assertThat(images.results().getFirst().ids().toList()).isEqualTo(ids(1, 0).toList());
        assertThat(images.holdsTextIds()).isTrue();
    }

    private void assertPages(PageClient pages, ReadFence read) {
        assertThat(pages.count(read, COLLECTION, LIVE, deadline())).isEqualTo(3);
        assertThat(
                        pages.count(
                                read,
                                COLLECTION,
                                new RowScope(new Condition("n > 2"), RowScope.Tombstones.INCLUDE),
                                deadline()))
                .isEqualTo(2);
        assertThat(
                        pages.count(
                                read,
                                COLLECTION,
                                new RowScope(null, RowScope.Tombstones.ONLY),
                                deadline()))
                .isEqualTo(1);
        RowPage first =
                pages.readPage(
                        read,
                        COLLECTION,
                        new PageRequest(LIVE, null, 2, true, true, true),
                        memory,
                        deadline());
        assertThat(first.rows().ids().toList()).isEqualTo(ids(0, 1).toList());
        assertThat(first.rows().vectors().count()).isEqualTo(2);
        assertThat(first.attachments())
                .extracting(RowAttachments::sparse)
                .containsExactly(SparseVector.EMPTY, sparse(2));
        assertThat(first.attachments().getFirst().named().get("image")).containsExactly(3, 0);
        RowPage last =
                pages.readPage(
                        read,
                        COLLECTION,
                        new PageRequest(LIVE, first.next(), 2, false, false, false),
                        memory,
                        deadline());
        assertThat(last.rows().ids().toList()).isEqualTo(ids(2).toList());
        assertThat(last.attachments()).isEmpty();
        assertThat(last.hasMore()).isFalse();
    }

    private void assertBlobs(BlobClient blobs, ReadFence read) {
        assertThat(blobs.readBlob(read, COLLECTION, "large", BlobRange.WHOLE, memory, deadline()))
                .hasValue(ByteBuffer.wrap(blob));
        assertThat(
                        blobs.readBlob(
                                read,
                                COLLECTION,
                                "large",
                                new BlobRange(BLOB_BYTES - 2, 9),
                                memory,
                                deadline()))
                .hasValue(ByteBuffer.wrap(blob, BLOB_BYTES - 2, 2));
        assertThat(
                        blobs.readBlob(
                                read, COLLECTION, "small", new BlobRange(3, 1), memory, deadline()))
                .as("the end of a blob is not an absent blob")
                .hasValue(ByteBuffer.allocate(0));
        assertThat(blobs.readBlob(read, COLLECTION, "removed", BlobRange.WHOLE, memory, deadline()))
                .isEmpty();
        assertError(
                LynseError.InvalidArgument.class,
                () ->
                        blobs.readBlob(
                                read,
                                COLLECTION,
                                "small",
                                new BlobRange(4, 1),
                                memory,
                                deadline()));
        assertThat(blobs.listBlobKeys(read, COLLECTION, null, 1, deadline()))
                .containsExactly("large");
        assertThat(blobs.listBlobKeys(read, COLLECTION, "large", 9, deadline()))
                .containsExactly("small");
    }

    private void assertFenced(ShardClient member) {
        var stale = new ReadFence(fence.group(), new Epoch(0), ReadConsistency.DEFAULT);
        List<ThrowingCallable> reads =
                List.of(
                        () ->
                                member.searches()
                                        .textStatistics(stale, COLLECTION, RED, memory, deadline()),
                        () ->
                                member.searches()
                                        .searchText(
                                                stale, COLLECTION, RED, null, memory, deadline()),
                        () ->
                                member.searches()
                                        .searchSparse(
                                                stale,
                                                COLLECTION,
                                                null,
                                                sparse(1),
                                                TOP,
                                                memory,
                                                deadline()),
                        () ->
                                member.searches()
                                        .searchVectorField(
                                                stale,
                                                COLLECTION,
                                                "image",
                                                NEAR_ORIGIN,
                                                memory,
                                                deadline()),
                        () -> member.pages().count(stale, COLLECTION, LIVE, deadline()),
                        () ->
                                member.pages()
                                        .readPage(
                                                stale,
                                                COLLECTION,
                                                new PageRequest(LIVE, null, 1, true, true, true),
                                                memory,
                                                deadline()),
                        () ->
                                member.blobs()
                                        .readBlob(
                                                stale,
                                                COLLECTION,
                                                "small",
                                                BlobRange.WHOLE,
                                                memory,
                                                deadline()),
                        () -> member.blobs().listBlobKeys(stale, COLLECTION, null, 1, deadline()));
        reads.forEach(read -> assertError(LynseError.StaleEpoch.class, read));
    }

    private static void awaitEqualChecksums(RealGroup group, RealNode primary) {
        Lsn written = primary.engine().appliedLsn();
        await().atMost(TIMEOUT)
                .until(() -> primary.probe(group.view()).agreed().compareTo(written) >= 0);
        assertThat(primary.probe(group.view()).divergence()).isNull();
    }

    private long append(ShardClient primary, OutgoingEntry entry) {
        return primary.append(fence, entry, deadline()).orThrow();
    }

    private RequestId request() {
        return new RequestId(
                ByteBuffer.allocate(RequestId.WRITE_ID_BYTES).putLong(++writes).array(), 0);
    }

    private static Ids ids(int... rows) {
        return Ids.of(Arrays.stream(rows).mapToObj(IDS::get).toList());
    }

    /** Uses the largest index, which is negative as a signed 32-bit integer. */
    private static SparseVector sparse(float value) {
        return SparseVector.of(new long[] {SparseVector.INDEX_MAX}, new float[] {value});
    }

    private static Deadline deadline() {
        return Deadline.after(TIMEOUT);
    }

    private static void assertError(Class<? extends LynseError> type, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        thrown -> assertThat(thrown.error()).isInstanceOf(type));
    }
}
