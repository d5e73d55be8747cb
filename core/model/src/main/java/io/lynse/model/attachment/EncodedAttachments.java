package io.lynse.model.attachment;

import io.lynse.model.ElementType;
import io.lynse.model.Vectors;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The attachments of one row in their stored form: a sequence of entries. The marker of a row
 * without a main vector comes first. The unnamed sparse vector and the named dense vectors follow,
 * and then the named sparse vectors, each group in the unsigned byte order of the names. A row
 * without attachments has no bytes. Numbers are little-endian.
 *
 * <pre>
 * byte size
 *    0    1  type: 0 for the unnamed sparse vector, 1 for float32, 2 for float16, 3 for the marker,
 *            4 for a named sparse vector
 *    1    2  n, the length of the name; 0 for types 0 and 3
 *    3    4  p, the length of the payload; 0 for the marker
 *    7    n  field name, UTF-8
 *  7+n    p  payload: the components of a dense vector; or all indices (uint32, ascending) and
 *            then all values (float32) of a sparse vector
 * </pre>
 *
 * Equal attachments have equal bytes, whatever the order in which they were added. A reader skips
 * entries by their lengths, so it decodes only the attachment that it needs.
 */
public final class EncodedAttachments {

    public static final EncodedAttachments NONE = new EncodedAttachments(new byte[0], 0, 0);

    private static final byte SPARSE = 0;
    private static final byte FLOAT32 = 1;
    private static final byte FLOAT16 = 2;
    private static final byte NO_MAIN = 3;
    private static final byte NAMED_SPARSE = 4;
    private static final int ABSENT = -1;
    private static final int HEADER_BYTES = 7;
    private static final int NAME_BYTES_MAX = 0xFFFF;
    private static final int COMPONENT_BYTES = Integer.BYTES + Float.BYTES;
    private static final byte[] NO_NAME = new byte[0];

    private final byte[] bytes;
    private final int offset;
    private final int length;

    private EncodedAttachments(byte[] bytes, int offset, int length) {
        this.bytes = bytes;
        this.offset = offset;
        this.length = length;
    }

    /** Wraps bytes that this class produced, without copying or validating them. */
    public static EncodedAttachments trusted(byte[] bytes, int offset, int length) {
        return length == 0 ? NONE : new EncodedAttachments(bytes, offset, length);
    }

    /** Returns whether the encoding can hold this field name. */
    public static boolean isStorableName(String field) {
        return !field.isEmpty() && utf8(field).length <= NAME_BYTES_MAX;
    }

    public boolean isEmpty() {
        return length == 0;
    }

    /** Returns the backing array, which the caller must not modify. */
    public byte[] array() {
        return bytes;
    }

    /** Returns the position of the first byte in {@link #array}. */
    public int offset() {
        return offset;
    }

    public int length() {
        return length;
    }

    /** Returns the same attachments in an array of their own. */
    public EncodedAttachments copy() {
        return isEmpty()
                ? NONE
                : trusted(Arrays.copyOfRange(bytes, offset, offset + length), 0, length);
    }

    /** Returns whether the row has no main vector. Zeros are stored in its place. */
    public boolean lacksMain() {
        return !isEmpty() && bytes[offset] == NO_MAIN;
    }

    /** Returns whether the row has an unnamed sparse vector. */
    public boolean hasSparse() {
        return find(SPARSE, NO_NAME) != ABSENT;
    }

    /** Returns the unnamed sparse vector, which is empty if the row has none. */
    public SparseVector sparse() {
        int entry = find(SPARSE, NO_NAME);
        return entry == ABSENT ? SparseVector.EMPTY : sparseVector(entry);
    }

    /** Returns a named sparse vector, which may be empty, or null if the row has none. */
    public @Nullable SparseVector namedSparse(String name) {
        int entry = isEmpty() ? ABSENT : find(NAMED_SPARSE, utf8(name));
        return entry == ABSENT ? null : sparseVector(entry);
    }

    /** Returns whether the row has a named sparse vector, which may be empty. */
    public boolean hasNamedSparse(String name) {
        return !isEmpty() && find(NAMED_SPARSE, utf8(name)) != ABSENT;
    }

    /** Decodes the named sparse vectors, in the order of their names. */
    public Map<String, SparseVector> namedSparse() {
        var named = new TreeMap<String, SparseVector>();
        for (int entry = offset; entry < offset + length; entry = next(entry)) {
            if (bytes[entry] == NAMED_SPARSE) named.put(name(entry), sparseVector(entry));
        }
        return Collections.unmodifiableMap(named);
    }

    /** Decodes the named dense vectors to float32, in the order of their names. */
    public Map<String, float[]> namedVectors() {
        var named = new TreeMap<String, float[]>();
        for (int entry = offset; entry < offset + length; entry = next(entry)) {
            if (isDense(entry)) named.put(name(entry), vector(entry).row(0));
        }
        return Collections.unmodifiableMap(named);
    }

    /**
     * Returns the vector of a named field as a matrix of one row, or null if the row has none. The
     * result shares this value's bytes.
     */
    public @Nullable Vectors named(String field) {
        if (isEmpty()) return null;
        int entry = find(FLOAT32, utf8(field));
        return entry != ABSENT && isDense(entry) ? vector(entry) : null;
    }

    /** Decodes all attachments. */
    public RowAttachments decode() {
        return isEmpty()
                ? RowAttachments.NONE
                : new RowAttachments(sparse(), namedVectors(), lacksMain(), namedSparse());
    }

    /** Returns the attachments with or without the marker of a row that has no main vector. */
    public EncodedAttachments withLacksMain(boolean lacksMain) {
        if (lacksMain == lacksMain()) return this;
        return with(NO_MAIN, NO_NAME, lacksMain ? allocate(0) : null);
    }

    /** Returns a copy with another unnamed sparse vector. An empty vector removes the entry. */
    public EncodedAttachments withSparse(SparseVector vector) {
        return with(SPARSE, NO_NAME, vector.size() == 0 ? null : encode(vector));
    }

    /**
     * Returns a copy with a named sparse vector. An empty vector is stored as such.
     *
     * @param name a name that passes {@link #isStorableName}
     */
    public EncodedAttachments withNamedSparse(String name, SparseVector vector) {
        requireStorable(name);
        return with(NAMED_SPARSE, utf8(name), encode(vector));
    }

    /** Returns the attachments without a named sparse vector. */
    public EncodedAttachments withoutNamedSparse(String name) {
        return hasNamedSparse(name) ? with(NAMED_SPARSE, utf8(name), null) : this;
    }

    /**
     * Returns a copy in which a named field has one row of {@code vectors}.
     *
     * @param field a name that passes {@link #isStorableName}
     * @param stored the field's element type. Conversion to float16 rounds to nearest, with ties to
     *     even.
     */
    public EncodedAttachments withNamed(
            String field, Vectors vectors, int row, ElementType stored) {
        requireStorable(field);
        byte type =
                switch (stored) {
                    case FLOAT32 -> FLOAT32;
                    case FLOAT16 -> FLOAT16;
                };
        ByteBuffer payload =
                vectors.encoding() == stored
                        ? vectors.rowData(row)
                        : encode(vectors.row(row), stored);
        return with(type, utf8(field), payload);
    }

    /** Returns a copy without the vector of a named field. */
    public EncodedAttachments withoutNamed(String field) {
        return named(field) == null ? this : with(FLOAT32, utf8(field), null);
    }

    /** Returns the size of the entry for a sparse vector that is not empty. */
    public static long sparseBytes(SparseVector vector) {
        return HEADER_BYTES + (long) vector.size() * COMPONENT_BYTES;
    }

    /** Returns the size of the entry for a named sparse vector. */
    public static long namedSparseBytes(String name, SparseVector vector) {
        return sparseBytes(vector) + utf8(name).length;
    }

    /** Returns the size of the marker of a row that has no main vector. */
    public static int markerBytes() {
        return HEADER_BYTES;
    }

    /** Returns the size of the entry for a named vector. */
    public static long namedBytes(String field, int dimension, ElementType stored) {
        return HEADER_BYTES + utf8(field).length + (long) dimension * stored.bytes();
    }

    /** Returns an upper bound for the number of bytes that a batch adds to its rows. */
    public static long addedBytes(AttachmentBatch batch, ElementType stored) {
        long headers = (long) batch.ids().size() * HEADER_BYTES;
        return headers
                + switch (batch) {
                    case AttachmentBatch.Sparse sparse ->
                            sparse.vectors().stream().mapToLong(SparseVector::size).sum()
                                    * COMPONENT_BYTES;
                    case AttachmentBatch.Named named ->
                            (long) named.ids().size()
                                    * (utf8(named.field()).length
                                            + (long) named.vectors().dimension() * stored.bytes());
                };
    }

    private static ByteBuffer encode(float[] vector, ElementType type) {
        ByteBuffer encoded = allocate(vector.length * type.bytes());
        for (float component : vector) {
            switch (type) {
                case FLOAT32 -> encoded.putFloat(component);
                case FLOAT16 -> encoded.putShort(Float.floatToFloat16(component));
            }
        }
        return encoded.flip();
    }

    private static ByteBuffer encode(SparseVector vector) {
        ByteBuffer payload = allocate(vector.size() * COMPONENT_BYTES);
        for (int i = 0; i < vector.size(); i++) payload.putInt((int) vector.index(i));
        for (int i = 0; i < vector.size(); i++) payload.putFloat(vector.value(i));
        return payload.flip();
    }

    private static void requireStorable(String name) {
        if (!isStorableName(name)) {
            throw new IllegalArgumentException(
                    "a field name must have 1 to " + NAME_BYTES_MAX + " bytes");
        }
    }

    /** Inserts or replaces an entry. A null payload removes it. */
    private EncodedAttachments with(byte type, byte[] name, @Nullable ByteBuffer payload) {
        int from = seek(type, name);
        int to = matches(from, type, name) ? next(from) : from;
        int entryBytes = payload == null ? 0 : HEADER_BYTES + name.length + payload.remaining();
        ByteBuffer result = allocate(Math.addExact(length - (to - from), entryBytes));
        result.put(bytes, offset, from - offset);
        if (payload != null) {
            result.put(type).putShort((short) name.length).putInt(payload.remaining());
            result.put(name).put(payload);
        }
        result.put(bytes, to, offset + length - to);
        return trusted(result.array(), 0, result.position());
    }

    /** Returns the position of the entry with a name in the group of a type, or {@link #ABSENT}. */
    private int find(byte type, byte[] name) {
        int entry = seek(type, name);
        return matches(entry, type, name) ? entry : ABSENT;
    }

    /** Returns the position of the first entry that does not sort earlier, or the end. */
    private int seek(byte type, byte[] name) {
        int entry = offset;
        while (entry < offset + length && compare(entry, type, name) < 0) entry = next(entry);
        return entry;
    }

    private boolean matches(int entry, byte type, byte[] name) {
        return entry < offset + length && compare(entry, type, name) == 0;
    }

    private int compare(int entry, byte type, byte[] name) {
        int byGroup = Integer.compare(group(bytes[entry]), group(type));
        return byGroup != 0 ? byGroup : compareName(entry, name);
    }

    private static int group(byte type) {
        return switch (type) {
            case NO_MAIN -> 0;
            case NAMED_SPARSE -> 2;
            default -> 1;
        };
    }

    private boolean isDense(int entry) {
        return bytes[entry] == FLOAT32 || bytes[entry] == FLOAT16;
    }

    private String name(int entry) {
        return new String(bytes, entry + HEADER_BYTES, nameLength(entry), StandardCharsets.UTF_8);
    }

    private SparseVector sparseVector(int entry) {
        ByteBuffer payload = payload(entry);
        var indices = new int[payload.remaining() / COMPONENT_BYTES];
        var values = new float[indices.length];
        payload.asIntBuffer().get(indices);
        payload.asFloatBuffer().get(indices.length, values);
        return new SparseVector(indices, values);
    }

    private int compareName(int entry, byte[] name) {
        int from = entry + HEADER_BYTES;
        return Arrays.compareUnsigned(bytes, from, from + nameLength(entry), name, 0, name.length);
    }

    private Vectors vector(int entry) {
        ElementType type = bytes[entry] == FLOAT16 ? ElementType.FLOAT16 : ElementType.FLOAT32;
        ByteBuffer payload = payload(entry);
        return new Vectors(1, payload.remaining() / type.bytes(), type, payload);
    }

    private ByteBuffer payload(int entry) {
        int from = entry + HEADER_BYTES + nameLength(entry);
        return ByteBuffer.wrap(bytes, from, next(entry) - from).order(ByteOrder.LITTLE_ENDIAN);
    }

    private int next(int entry) {
        long payloadBytes = unsignedShort(entry + 3) | (long) unsignedShort(entry + 5) << 16;
        long next = (long) entry + HEADER_BYTES + nameLength(entry) + payloadBytes;
        if (next > offset + length) {
            throw new IllegalStateException("corrupt attachments: an entry exceeds its row");
        }
        return (int) next;
    }

    private int nameLength(int entry) {
        return unsignedShort(entry + 1);
    }

    private int unsignedShort(int position) {
        return (bytes[position] & 0xFF) | (bytes[position + 1] & 0xFF) << 8;
    }

    private static ByteBuffer allocate(int size) {
        return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static byte[] utf8(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }
}
