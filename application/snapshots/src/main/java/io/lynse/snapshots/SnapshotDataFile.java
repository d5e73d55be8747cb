package io.lynse.snapshots;

import io.lynse.error.IoErrors;
import io.lynse.memory.MemoryPlan;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.attachment.MultivectorCodec;
import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.field.FieldFormatException;
import io.lynse.model.field.Fields;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The data file of one collection in a snapshot: its blobs, followed by its rows in insertion
 * order. The manifest has both counts. Numbers are big-endian, except in the main vector.
 *
 * <pre>
 * bytes  i32 length, then that many bytes
 * blob   bytes key (UTF-8), bytes content
 * row    u8 flags: 1 tombstone, 2 string id, 4 fields present, 8 no main vector,
 *           16 named sparse vectors present
 *        i64 id, or bytes id (UTF-8)
 *        the main vector: little-endian elements of the collection's type
 *        bytes fields (LDBF1), if present
 *        i32 number of sparse components, then u32 index and f32 value for each
 *        for each named field of the manifest: u8 1 and its f32 elements, or u8 0. A multivector
 *           has bytes content (see {@link MultivectorCodec}) instead of the elements.
 *        if present: i32 number of named sparse vectors, then for each bytes name (UTF-8) and
 *           its components as above
 * </pre>
 *
 * The flags 8 and 16 need version 2 of the manifest, and multivector fields need version 3.
 */
final class SnapshotDataFile implements CollectionSource {
    private static final int TOMBSTONE = 1;
    private static final int TEXT_ID = 2;
    private static final int HAS_FIELDS = 4;
    private static final int NO_MAIN_VECTOR = 8;
    private static final int HAS_NAMED_SPARSE = 16;

    /** An uploaded file must not exhaust the heap. No write accepts a larger value. */
    private static final long VALUE_BYTES_MAX =
            Math.min(Integer.MAX_VALUE, MemoryPlan.ofThisProcess().heapBytes() / 4);

    private final SnapshotLocation source;
    private final SnapshotManifest.Member member;

    private interface Section {
        void read(DataInputStream in) throws IOException;
    }

    SnapshotDataFile(SnapshotLocation source, SnapshotManifest.Member member) {
        this.source = source;
        this.member = member;
    }

    /** Writes a collection to a new file, and returns its manifest entry. */
    static SnapshotManifest.Member write(
            LiveCollection collection, StagedDirectory directory, String file) throws IOException {
        CollectionDefinition definition = collection.definition();
        long blobs;
        long rows;
        var extendedRows = new AtomicBoolean();
        try (var out = new DataOutputStream(directory.create(file))) {
            blobs =
                    collection.readBlobs((key, content) -> {
                        writeBytes(out, key.getBytes(StandardCharsets.UTF_8));
                        writeBytes(out, content);
                    });
            rows =
                    collection.readAllRows(row -> {
                        if (row.attachments().needsRowChange()) extendedRows.set(true);
                        writeRow(out, row, definition.vectorFields());
                    });
        }
        collection.requireUnchanged();
        return new SnapshotManifest.Member(
                collection.name().collection(),
                definition,
                rows,
                blobs,
                file,
                SnapshotManifest.sha256(directory.file(file)),
                extendedRows.get());
    }

    private static void writeRow(DataOutputStream out, PortableRow row, List<VectorField> named)
            throws IOException {
        Fields fields = row.fields();
        Map<String, SparseVector> namedSparse = row.attachments().namedSparse();
        out.writeByte(
                (row.deleted() ? TOMBSTONE : 0)
                        | (row.id() instanceof RowId.TextId ? TEXT_ID : 0)
                        | (fields != null ? HAS_FIELDS : 0)
                        | (row.attachments().lacksMain() ? NO_MAIN_VECTOR : 0)
                        | (namedSparse.isEmpty() ? 0 : HAS_NAMED_SPARSE));
        switch (row.id()) {
            case RowId.IntId(long value) -> out.writeLong(value);
            case RowId.TextId(String value) ->
                    writeBytes(out, value.getBytes(StandardCharsets.UTF_8));
        }
        out.write(row.vector());
        if (fields != null) writeBytes(out, fields.encoded());
        writeSparse(out, row.attachments().sparse());
        for (VectorField field : named) {
            if (field.multivector()) {
                writeMultivector(out, row.attachments().multivectors().get(field.name()), field);
                continue;
            }
            float[] vector = row.attachments().named().get(field.name());
            out.writeBoolean(vector != null);
            if (vector == null) continue;
            for (float element : vector) out.writeFloat(element);
        }
        if (namedSparse.isEmpty()) return;
        out.writeInt(namedSparse.size());
        for (Map.Entry<String, SparseVector> each : namedSparse.entrySet()) {
            writeBytes(out, each.getKey().getBytes(StandardCharsets.UTF_8));
            writeSparse(out, each.getValue());
        }
    }

    private static void writeMultivector(
            DataOutputStream out, @Nullable Vectors vectors, VectorField field) throws IOException {
        out.writeBoolean(vectors != null);
        if (vectors != null)
            writeBytes(out, MultivectorCodec.encode(vectors, field.elementType()).array());
    }

    private static void writeSparse(DataOutputStream out, SparseVector sparse) throws IOException {
        out.writeInt(sparse.size());
        for (int i = 0; i < sparse.size(); i++) {
            out.writeInt((int) sparse.index(i));
            out.writeFloat(sparse.value(i));
        }
    }

    private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    @Override
    public CollectionDefinition definition() {
        return member.definition();
    }

    @Override
    public long rowCount() {
        return member.rows();
    }

    @Override
    public void verify(BackendCalls calls) {
        SnapshotManifest.requireChecksum(source, member.file(), member.sha256());
        readRows(_ -> {});
    }

    @Override
    public void readBlobs(BiConsumer<String, byte[]> consumer) {
        read(in -> {
            for (long i = 0; i < member.blobs(); i++) {
                consumer.accept(readText(in), readBytes(in));
            }
        });
    }

    @Override
    public void readRows(Consumer<PortableRow> consumer) {
        read(in -> {
            for (long i = 0; i < member.blobs(); i++) {
                in.skipNBytes(in.readInt()); // the key
                in.skipNBytes(in.readInt()); // the content
            }
            for (long i = 0; i < member.rows(); i++) consumer.accept(readRow(in));
            if (in.read() >= 0) throw new IOException("data follows the last row");
        });
    }

    private void read(Section section) {
        Path file = source.file(member.file());
        try (var in =
                new DataInputStream(new BufferedInputStream(Files.newInputStream(file), 1 << 16))) {
            section.read(in);
        } catch (EOFException truncated) {
            throw source.unusable(member.file(), "the file is truncated");
        } catch (IOException failed) {
            throw source.unusable(member.file(), IoErrors.describe(failed));
        }
    }

    private PortableRow readRow(DataInputStream in) throws IOException {
        try {
            int flags = in.readUnsignedByte();
            RowId id = (flags & TEXT_ID) != 0 ? RowId.of(readText(in)) : RowId.of(in.readLong());
            byte[] vector = readBytes(in, definition().vectorBytes());
            Fields fields = (flags & HAS_FIELDS) != 0 ? Fields.checked(readBytes(in)) : null;
            SparseVector sparse = readSparse(in);
            var named = new HashMap<String, float[]>();
            var multivectors = new HashMap<String, Vectors>();
            for (VectorField field : definition().vectorFields()) {
                if (!in.readBoolean()) continue;
                if (field.multivector()) {
                    multivectors.put(field.name(), readMultivector(in, field));
                } else {
                    named.put(field.name(), readVector(in, field));
                }
            }
            var attachments =
                    new RowAttachments(
                            sparse,
                            named,
                            (flags & NO_MAIN_VECTOR) != 0,
                            (flags & HAS_NAMED_SPARSE) != 0 ? readNamedSparse(in) : Map.of(),
                            multivectors);
            return new PortableRow(id, vector, fields, (flags & TOMBSTONE) != 0, attachments);
        } catch (FieldFormatException invalid) {
            throw new IOException("invalid fields: " + invalid.getMessage(), invalid);
        } catch (IllegalArgumentException invalid) {
            throw new IOException("invalid row: " + invalid.getMessage(), invalid);
        }
    }

    private static SparseVector readSparse(DataInputStream in) throws IOException {
        int size = in.readInt();
        if (size == 0) return SparseVector.EMPTY;
        ByteBuffer components = ByteBuffer.wrap(readBytes(in, 8L * size));
        var indices = new long[size];
        var values = new float[size];
        for (int i = 0; i < size; i++) {
            indices[i] = Integer.toUnsignedLong(components.getInt());
            values[i] = components.getFloat();
        }
        return SparseVector.keepingZeros(indices, values);
    }

    private static Map<String, SparseVector> readNamedSparse(DataInputStream in)
            throws IOException {
        var named = new HashMap<String, SparseVector>();
        for (int remaining = in.readInt(); remaining > 0; remaining--) {
            String name = readText(in);
            if (!EncodedAttachments.isStorableName(name)
                    || named.put(name, readSparse(in)) != null) {
                throw new IOException("invalid or repeated name of a sparse vector");
            }
        }
        return named;
    }

    private static float[] readVector(DataInputStream in, VectorField field) throws IOException {
        var vector = new float[field.dimension()];
        ByteBuffer.wrap(readBytes(in, 4L * vector.length)).asFloatBuffer().get(vector);
        return vector;
    }

    private static Vectors readMultivector(DataInputStream in, VectorField field)
            throws IOException {
        int length = in.readInt();
        if (length > MultivectorCodec.BYTES_MAX)
            throw new IOException("a multivector is too large");
        Vectors vectors = MultivectorCodec.decode(ByteBuffer.wrap(readBytes(in, length)));
        if (vectors.dimension() != field.dimension()
                || vectors.encoding() != field.elementType()
                || vectors.count() == 0
                || vectors.count() * vectors.dimension() >= VectorField.MULTIVECTOR_ELEMENTS_MAX
                || vectors.firstNonFiniteRow() >= 0) {
            throw new IOException("invalid multivector in field " + field.name());
        }
        return vectors;
    }

    private static String readText(DataInputStream in) throws IOException {
        return new String(readBytes(in), StandardCharsets.UTF_8);
    }

    private static byte[] readBytes(DataInputStream in) throws IOException {
        return readBytes(in, in.readInt());
    }

    /** Allocates no more than the file holds, even if the length is wrong. */
    private static byte[] readBytes(DataInputStream in, long length) throws IOException {
        if (length < 0 || length > VALUE_BYTES_MAX)
            throw new IOException("invalid length " + length);
        byte[] bytes = in.readNBytes((int) length);
        if (bytes.length < length) throw new EOFException();
        return bytes;
    }
}
