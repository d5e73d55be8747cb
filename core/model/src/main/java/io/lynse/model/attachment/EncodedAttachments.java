package io.lynse.model.attachment;

import io.lynse.model.Checksums;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Vectors;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The attachments of one row in their stored form: a sequence of entries. The marker of a row
 * without a main vector comes first. The unnamed sparse vector and the named dense vectors follow,
 * then the named sparse vectors, the headers of multivectors and their contents. Each group is in
 * the unsigned byte order of the names. A row without attachments has no bytes. Numbers are
 * little-endian.
 *
 * <pre>
 * byte size
 *    0    1  type: 0 for the unnamed sparse vector, 1 for float32, 2 for float16, 3 for the marker,
 *            4 for a named sparse vector, 5 for the header of a multivector, 6 for its content
 *    1    2  n, the length of the name; 0 for types 0 and 3
 *    3    4  p, the length of the payload; 0 for the marker
 *    7    n  field name, UTF-8
 *  7+n    p  payload: the components of a dense vector; or all indices (uint32, ascending) and
 *            then all values (float32) of a sparse vector; or the length and the CRC32C (uint32
 *            each) of a multivector's content; or that content (see {@link MultivectorCodec})
 * </pre>
 *
 * Equal attachments have equal bytes, whatever the order in which they were added. A reader skips
 * entries by their lengths, so it decodes only the attachment that it needs.
 *
 * <p>The content of a multivector can be a thousand times larger than the rest of its row, so a
 * value has only the contents that were requested. A segment stores each field's contents in a
 * separate column, and the hash of a row covers them through their headers.
 */
public final class EncodedAttachments {

    public static final EncodedAttachments NONE = new EncodedAttachments(new byte[0], 0, 0);

    private static final byte SPARSE = 0;
    private static final byte FLOAT32 = 1;
    private static final byte FLOAT16 = 2;
    private static final byte NO_MAIN = 3;
    private static final byte NAMED_SPARSE = 4;
    private static final byte MULTIVECTOR = 5;
    private static final byte CONTENT = 6;
    private static final int MULTIVECTOR_PAYLOAD_BYTES = 2 * Integer.BYTES;
    private static final int ABSENT = -1;
    private static final int HEADER_BYTES = 7;
    public static final int NAME_BYTES_MAX = 0xFFFF;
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

    /** Returns whether the row has a vector or a multivector in a named field. */
    public boolean hasNamed(String field) {
        return named(field) != null || hasMultivector(field);
    }

    /** Returns whether the row has a multivector in a field, also if its content is not loaded. */
    public boolean hasMultivector(String field) {
        return !isEmpty() && find(MULTIVECTOR, utf8(field)) != ABSENT;
    }

    /** Returns the stored size of a multivector from its header, or 0 if the row has none. */
    public int multivectorContentBytes(String field) {
        int entry = isEmpty() ? ABSENT : find(MULTIVECTOR, utf8(field));
        return entry == ABSENT ? 0 : payload(entry).getInt();
    }

    /** Returns the fields in which the row has a multivector. */
    public List<String> multivectorFields() {
        int entry = seek(MULTIVECTOR, NO_NAME);
        if (entry == offset + length) return List.of();
        var fields = new ArrayList<String>();
        for (; entry < offset + length && bytes[entry] == MULTIVECTOR; entry = next(entry)) {
            fields.add(name(entry));
        }
        return fields;
    }

    /**
     * Returns the multivector of a field, or null if the row has none. The result shares this
     * value's bytes.
     *
     * @throws IllegalStateException if its content is not loaded
     */
    public @Nullable Vectors multivector(String field) {
        ByteBuffer content = content(field);
        return content == null ? null : MultivectorCodec.decode(content);
    }

    /** Like {@link #multivector}, but returns the stored form. */
    public @Nullable ByteBuffer content(String field) {
        if (!hasMultivector(field)) return null;
        int entry = find(CONTENT, utf8(field));
        if (entry == ABSENT) {
            throw new IllegalStateException(
                    "the multivector of field '" + field + "' is not loaded");
        }
        return payload(entry);
    }

    /** Returns the loaded contents of multivectors by field, in a new map. */
    public Map<String, ByteBuffer> contents() {
        var contents = new HashMap<String, ByteBuffer>();
        for (int entry = seek(CONTENT, NO_NAME); entry < offset + length; entry = next(entry)) {
            contents.put(name(entry), payload(entry));
        }
        return contents;
    }

    /** Returns the length that this value has if the contents of all multivectors are loaded. */
    public long completeLength() {
        long total = 0;
        for (int entry = offset; entry < offset + length; entry = next(entry)) {
            if (bytes[entry] != CONTENT) total += next(entry) - entry;
            if (bytes[entry] == MULTIVECTOR)
                total += HEADER_BYTES + nameLength(entry) + payload(entry).getInt();
        }
        return total;
    }

    /** Returns a view without the contents of multivectors. Their headers remain. */
    public EncodedAttachments withoutContents() {
        int end = seek(CONTENT, NO_NAME);
        return end == offset + length ? this : trusted(bytes, offset, end - offset);
    }

    /**
     * Returns a copy that has exactly the given contents of multivectors. A content without a
     * header is ignored.
     *
     * @throws IllegalArgumentException if a content does not match its header
     */
    public EncodedAttachments withContents(Map<String, ByteBuffer> contents) {
        EncodedAttachments base = withoutContents();
        List<String> fields = multivectorFields().stream().filter(contents::containsKey).toList();
        if (fields.isEmpty()) return base.copy();
        long size = base.length;
        for (String field : fields) {
            size +=
                    HEADER_BYTES
                            + utf8(field).length
                            + Objects.requireNonNull(contents.get(field)).remaining();
        }
        ByteBuffer result = allocate(Math.toIntExact(size)).put(bytes, offset, base.length);
        for (String field : fields) {
            byte[] name = utf8(field);
            ByteBuffer content = Objects.requireNonNull(contents.get(field)).slice();
            if (!payload(find(MULTIVECTOR, name)).equals(multivectorPayload(content))) {
                throw new IllegalArgumentException(
                        "the multivector of field '" + field + "' does not match its checksum");
            }
            putEntry(result, CONTENT, name, content);
        }
        return trusted(result.array(), 0, result.position());
    }

    /**
     * Returns a copy with the header of a multivector, and without any contents. Add them with
     * {@link #withContents}.
     *
     * @param field a name that passes {@link #isStorableName}
     */
    public EncodedAttachments withMultivectorHeader(String field, ByteBuffer content) {
        requireStorable(field);
        return withoutContents().with(MULTIVECTOR, utf8(field), multivectorPayload(content));
    }

    private static ByteBuffer multivectorPayload(ByteBuffer content) {
        return allocate(MULTIVECTOR_PAYLOAD_BYTES)
                .putInt(content.remaining())
                .putInt(Checksums.crc32c(content, content.position(), content.remaining()))
                .flip();
    }

    /** Decodes all attachments. The contents of all multivectors must be loaded. */
    public RowAttachments decode() {
        if (isEmpty()) return RowAttachments.NONE;
        var multivectors = new TreeMap<String, Vectors>();
        for (String field : multivectorFields()) {
            multivectors.put(field, Objects.requireNonNull(multivector(field)));
        }
        return new RowAttachments(
                sparse(), namedVectors(), lacksMain(), namedSparse(), multivectors);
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

    /** Returns a copy without the vector or the multivector of a named field. */
    public EncodedAttachments withoutNamed(String field) {
        if (hasMultivector(field)) {
            return with(CONTENT, utf8(field), null).with(MULTIVECTOR, utf8(field), null);
        }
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

    /** Returns the size of the header and the content of a multivector. */
    public static long multivectorBytes(String field, Vectors vectors, ElementType stored) {
        return 2L * (HEADER_BYTES + utf8(field).length)
                + MULTIVECTOR_PAYLOAD_BYTES
                + MultivectorCodec.encodedBytes(vectors, stored);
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
        putElements(encoded, vector, type);
        return encoded.flip();
    }

    static void putElements(ByteBuffer out, float[] vector, ElementType type) {
        for (float component : vector) {
            switch (type) {
                case FLOAT32 -> out.putFloat(component);
                case FLOAT16 -> out.putShort(Float.floatToFloat16(component));
            }
        }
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
        if (payload != null) putEntry(result, type, name, payload);
        result.put(bytes, to, offset + length - to);
        return trusted(result.array(), 0, result.position());
    }

    private static void putEntry(ByteBuffer out, byte type, byte[] name, ByteBuffer payload) {
        out.put(type).putShort((short) name.length).putInt(payload.remaining());
        out.put(name).put(payload);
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
            case MULTIVECTOR -> 3;
            case CONTENT -> 4;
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
