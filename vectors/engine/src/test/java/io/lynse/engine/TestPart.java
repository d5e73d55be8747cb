package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.engine.changes.LiveCopy;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.copy.KeyContents;
import io.lynse.model.copy.UsedIds;
import io.lynse.model.request.Deadline;
import io.lynse.model.reshard.ChangeCursor;
import io.lynse.model.reshard.ChangedKeys;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.CollectionAccess.Mode;
import io.lynse.model.reshard.ContentChecksum;
import io.lynse.model.reshard.KeyHashes;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.RowId;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.ReshardWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.CopyKeys;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.SetAccess;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One generation of the collection {@code db/c} in a test engine, with the calls of a resharding.
 */
public record TestPart(TestEngine node, CollectionId id) {
    public static final CollectionName NAME = new CollectionName("db", "c");

    /** Creates a generation that receives the copies of a version. */
    public static TestPart receiving(TestEngine node, long id, ElementType elements, long version) {
        node.createDatabase(NAME.database());
        var part = new TestPart(node, new CollectionId(id));
        part.create(elements, Mode.RECEIVING, version);
        return part;
    }

    public Engine engine() {
        return node.engine();
    }

    public void create(ElementType elements, Mode mode, long version) {
        var create =
                CreateCollection.newBuilder()
                        .setDatabase(NAME.database())
                        .setCollection(NAME.collection())
                        .setElementType(Wire.elementType(elements));
        node.apply(EntryType.SET_ACCESS, accessEntry(mode, version).setCreate(create).build());
    }

    public void setAccess(Mode mode, long version) {
        node.apply(EntryType.SET_ACCESS, accessEntry(mode, version).build());
    }

    private SetAccess.Builder accessEntry(Mode mode, long version) {
        return SetAccess.newBuilder()
                .setCollectionId(id.value())
                .setAccess(ReshardWire.message(new CollectionAccess(mode, version)));
    }

    public ChangedKeys changes(ChangeCursor cursor) {
        return engine().generations().changes(id, cursor, deadline());
    }

    public KeyHashes page(KeyKind kind, @Nullable RowId after, int limit) {
        return engine().generations()
                .hashes(id, kind, after, limit, RequestMemory.unbounded(), deadline());
    }

    /** Lists all keys in pages, and asserts that they ascend. */
    public SortedMap<RowId, Long> hashes(KeyKind kind, int limit) {
        var all = new TreeMap<RowId, Long>(RowId.ORDER);
        while (true) {
            KeyHashes page = page(kind, all.isEmpty() ? null : all.lastKey(), limit);
            assertThat(page.entries()).hasSizeLessThanOrEqualTo(limit);
            for (KeyHashes.Entry entry : page.entries()) {
                assertThat(all.tailMap(entry.key())).isEmpty();
                all.put(entry.key(), entry.hash());
            }
            if (!page.more()) return all;
        }
    }

    public ContentChecksum checksum() {
        return engine().generations().checksum(id, RequestMemory.unbounded(), deadline());
    }

    public KeyContents export(KeyKind kind, List<RowId> keys, long bytesMax) {
        return engine().generations()
                .export(id, kind, keys, bytesMax, RequestMemory.unbounded(), deadline());
    }

    public CopyKeys copyEntry(KeyContents contents, UsedIds used, long version) {
        BulkMessage entry =
                ReshardWire.copyEntry(id, version, contents, used, TestEngine.requestId());
        ByteBuffer bytes = ByteBuffer.allocate((int) entry.size());
        entry.writeTo(bytes);
        try {
            return CopyKeys.parseFrom(bytes.array());
        } catch (InvalidProtocolBufferException invalid) {
            throw new AssertionError(invalid);
        }
    }

    /** Copies keys to another part, in entries of about {@code bytesMax}. */
    public void copyTo(
            TestPart target, KeyKind kind, List<RowId> keys, long version, long bytesMax) {
        UsedIds used = UsedIds.of(List.of(engine().generations().stats(id)));
        for (int done = 0; done < keys.size(); ) {
            KeyContents contents = export(kind, keys.subList(done, keys.size()), bytesMax);
            target.node.apply(
                    ReshardWire.copyType(kind), target.copyEntry(contents, used, version));
            done += contents.keys().size();
        }
    }

    /** Writes the catalog file, but not the files of the collections, which then lag behind it. */
    public void writeCatalogOnly() {
        CollectionId passing = node.create("passing");
        node.drop(passing);
        Path directory = engine().directory().resolve("collections/" + passing);
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .until(() -> !Files.exists(directory));
    }

    /** Opens what a crash would leave of this part's node. The caller must close the node. */
    public TestPart afterCrash(Path copy) {
        LiveCopy.of(engine().directory(), copy);
        return new TestPart(new TestEngine(copy), id);
    }

    public static Deadline deadline() {
        return Deadline.after(Duration.ofMinutes(5));
    }
}
