package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;

import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.change.RowChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.RequestId;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.EntryWire;
import io.lynse.wire.RowChangeWire;
import io.lynse.wire.v1.AttachVectors;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.PatchRows;
import io.lynse.wire.v1.PutRows;
import io.lynse.wire.v1.WriteBlob;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * An entry for attached vectors, vector fields, row changes, deletes by filter or blobs, with its
 * effect on the model.
 */
public sealed interface AttachmentChange {

    EntryType type();

    MessageLite message(CollectionId id, RequestId request);

    /**
     * Applies the change and returns the number of changed rows or blobs, or null if the engine
     * must reject it.
     */
    @Nullable Long applyTo(NaiveCollection model);

    record Sparse(List<RowId> ids, List<SparseVector> vectors) implements AttachmentChange {
        @Override
        public EntryType type() {
            return EntryType.ATTACH_VECTORS;
        }

        @Override
        public MessageLite message(CollectionId id, RequestId request) {
            return parse(
                    AttachVectors.parser(),
                    EntryWire.attachSparse(
                            id, new AttachmentBatch.Sparse(Ids.of(ids), vectors), request));
        }

        @Override
        public @Nullable Long applyTo(NaiveCollection model) {
            if (!ids.stream().allMatch(model::has)) return null;
            for (int i = 0; i < ids.size(); i++) model.sparse.put(ids.get(i), vectors.get(i));
            return (long) ids.size();
        }
    }

    record Named(VectorField field, List<RowId> ids, List<float[]> vectors)
            implements AttachmentChange {
        @Override
        public EntryType type() {
            return EntryType.ATTACH_VECTORS;
        }

        @Override
        public MessageLite message(CollectionId id, RequestId request) {
            var batch =
                    new AttachmentBatch.Named(
                            Ids.of(ids), field.name(), Vectors.of(vectors.toArray(float[][]::new)));
            return parse(
                    AttachVectors.parser(),
                    EntryWire.attachNamed(id, batch, field.elementType(), request));
        }

        @Override
        public @Nullable Long applyTo(NaiveCollection model) {
            Map<RowId, float[]> stored =
                    model.named.computeIfAbsent(field.name(), _ -> new TreeMap<>(RowId.ORDER));
            if (!ids.stream().allMatch(model::has) || ids.stream().anyMatch(stored::containsKey))
                return null;
            for (int i = 0; i < ids.size(); i++) stored.put(ids.get(i), vectors.get(i));
            return (long) ids.size();
        }
    }

    /** Deletes those of the given rows that have no field {@code n}. */
    record DeleteUnnumbered(List<RowId> ids) implements AttachmentChange {
        @Override
        public EntryType type() {
            return EntryType.DELETE_MATCHING;
        }

        @Override
        public MessageLite message(CollectionId id, RequestId request) {
            return EntryWire.deleteMatching(id, Ids.of(ids), new Condition("n IS NULL"), request);
        }

        @Override
        public Long applyTo(NaiveCollection model) {
            long deleted = 0;
            for (RowId id : ids) {
                NaiveCollection.Row row = model.rows.get(id);
                if (row == null || row.deleted() || row.fields().toMap().containsKey("n")) continue;
                model.mark(id, true);
                deleted++;
            }
            return deleted;
        }
    }

    /** A change from {@link RandomRowChanges}. */
    record ChangeRows(RowChange change, long clock) implements AttachmentChange {
        @Override
        public EntryType type() {
            return RowChangeWire.type(change);
        }

        @Override
        public MessageLite message(CollectionId id, RequestId request) {
            BulkMessage entry = RowChangeWire.entry(id, change, clock, request);
            if (change instanceof RowChange.Sequence)
                return parse(io.lynse.wire.v1.ChangeRows.parser(), entry);
            return change instanceof RowChange.Replace
                    ? parse(PutRows.parser(), entry)
                    : parse(PatchRows.parser(), entry);
        }

        @Override
        public Long applyTo(NaiveCollection model) {
            return RandomRowChanges.apply(change, clock, model);
        }
    }

    record Define(VectorField field, boolean replaceIndex) implements AttachmentChange {
        @Override
        public EntryType type() {
            return EntryType.DEFINE_VECTOR_FIELD;
        }

        @Override
        public MessageLite message(CollectionId id, RequestId request) {
            return EntryWire.defineVectorField(id, field, replaceIndex, request);
        }

        @Override
        public @Nullable Long applyTo(NaiveCollection model) {
            VectorField old = model.vectorFields.getOrDefault(field.name(), field);
            if (!field.equals(
                    replaceIndex ? old.withIndex(field.indexMode(), field.parameters()) : old))
                return null;
            model.vectorFields.put(field.name(), field);
            return 0L;
        }
    }

    /** Writes a blob whose content is derived from a seed. */
    record PutBlob(String key, int length, long seed) implements AttachmentChange {
        public byte[] content() {
            var content = new byte[length];
            new Random(seed).nextBytes(content);
            return content;
        }

        @Override
        public EntryType type() {
            return EntryType.WRITE_BLOB;
        }

        @Override
        public MessageLite message(CollectionId id, RequestId request) {
            return parse(
                    WriteBlob.parser(),
                    EntryWire.writeBlob(id, key, ByteBuffer.wrap(content()), request));
        }

        @Override
        public Long applyTo(NaiveCollection model) {
            model.blobs.put(key, content());
            return 1L;
        }
    }

    record RemoveBlob(String key) implements AttachmentChange {
        @Override
        public EntryType type() {
            return EntryType.DELETE_BLOB;
        }

        @Override
        public MessageLite message(CollectionId id, RequestId request) {
            return EntryWire.deleteBlob(id, key, request);
        }

        @Override
        public Long applyTo(NaiveCollection model) {
            return model.blobs.remove(key) == null ? 0L : 1L;
        }
    }

    /** The keys of random blobs. UTF-16 and UTF-8 order the last two differently. */
    List<String> BLOB_KEYS = List.of("a", "0:a", "a/b", "\uFFFD", "\uD83D\uDE00");

    /** Returns a change that depends only on the arguments. The engine must reject some changes. */
    static AttachmentChange random(Random random, NaiveCollection model) {
        String key = BLOB_KEYS.get(random.nextInt(BLOB_KEYS.size()));
        List<RowId> stored = List.copyOf(model.rows.keySet());
        var ids = new ArrayList<RowId>();
        if (!stored.isEmpty())
            random.ints(1 + random.nextInt(5), 0, stored.size())
                    .distinct()
                    .forEach(i -> ids.add(stored.get(i)));
        if (ids.isEmpty() || random.nextInt(10) == 0) ids.add(RowId.of("unknown"));
        int number = random.nextInt(2);
        VectorField field = model.vectorFields.get("f" + number);
        return switch (random.nextInt(12)) {
            case 0, 1, 2 -> new Sparse(ids, ids.stream().map(_ -> sparseVector(random)).toList());
            case 3, 4, 5, 6 ->
                    field == null || random.nextInt(5) == 0
                            ? new Define(field(number, random), random.nextBoolean())
                            : new Named(
                                    field,
                                    ids,
                                    ids.stream()
                                            .map(_ -> exactValues(field.dimension(), random))
                                            .toList());
            case 7 -> new DeleteUnnumbered(ids);
            case 8 -> new RemoveBlob(key);
            default ->
                    new PutBlob(
                            key,
                            random.nextInt(random.nextInt(4) == 0 ? 150_000 : 20),
                            random.nextLong());
        };
    }

    private static VectorField field(int number, Random random) {
        IndexMode mode =
                IndexMode.parse(random.nextBoolean() ? "FLAT-IP" : "FLAT-L2").orElseThrow();
        return new VectorField(
                "f" + number,
                2 + random.nextInt(2),
                number == 0 ? ElementType.FLOAT32 : ElementType.FLOAT16,
                mode,
                IndexParameters.NONE);
    }

    static SparseVector sparseVector(Random random) {
        int size = random.nextInt(5);
        return SparseVector.of(
                random.longs(size, 0, 8).map(i -> i << 29).toArray(), exactValues(size, random));
    }

    /** Returns multiples of 1/8, which are exact in float16 and in sums of products. */
    static float[] exactValues(int count, Random random) {
        var values = new float[count];
        for (int i = 0; i < count; i++) values[i] = (random.nextInt(33) - 16) / 8f;
        return values;
    }

    /** Applies the change to the model, and asserts that the engine's result agrees. */
    default void verify(NaiveCollection model, ApplyResult.Result result) {
        Long changed = applyTo(model);
        if (changed == null) {
            assertThat(result).isInstanceOf(ApplyResult.Rejected.class);
        } else if (this instanceof Define) {
            assertThat(result).isInstanceOf(ApplyResult.CollectionChanged.class);
        } else {
            assertThat(result).isEqualTo(new ApplyResult.RowsChanged(changed));
        }
    }

    private static MessageLite parse(Parser<? extends MessageLite> parser, BulkMessage message) {
        ByteBuffer bytes = ByteBuffer.allocate((int) message.size());
        message.writeTo(bytes);
        try {
            return parser.parseFrom(bytes.array());
        } catch (InvalidProtocolBufferException invalid) {
            throw new AssertionError(invalid);
        }
    }
}
