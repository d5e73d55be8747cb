package io.lynse.http.codec;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.KeyPath;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.FieldFormatException;
import io.lynse.model.field.FieldWriter;
import io.lynse.model.field.Fields;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

import java.io.DataInput;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A streaming reader for one JSON object. Malformed input or a value of the wrong type causes a
 * {@link PlainTextRejection} with LynseDB's message and the position in the body.
 *
 * <pre>{@code
 * for (String key; (key = json.nextKey()) != null; ) {
 *     switch (key) {
 *         case "k" -> k = json.nonNegativeInt(10);
 *         default -> json.skip();
 *     }
 * }
 * }</pre>
 */
public final class JsonReader {

    private static final JsonFactory FACTORY =
            JsonFactory.builder().enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER).build();

    // The approximate heap size of a list element, including its slot.
    private static final int VALUE_BYTES = 64;
    private static final int LIST_BYTES = 256; // the approximate heap size of an empty list or map
    private static final int QUOTED_MAX = 200;
    private static final int DECODED_FIELD_FACTOR = 8; // heap bytes per byte of encoded fields

    private final JsonInput in;
    private final JsonParser json;
    private final RequestMemory memory;
    private final long bodyBytes;
    private boolean started;
    private String key = "";
    private @Nullable StrictRequest rules;
    private final List<String> checkedKeys = new ArrayList<>();

    /**
     * Creates a reader.
     *
     * @param bodyBytes the length of the body, or -1 if unknown
     * @param memory the request's memory, which holds vectors and fields and is charged for heap
     *     usage
     */
    public JsonReader(InputStream body, long bodyBytes, RequestMemory memory) {
        this.in = new JsonInput(body, bodyBytes, memory);
        this.memory = memory;
        if (in.peek() == JsonInput.END) throw in.rejection("EOF while parsing a value");
        // LynseDB reports a binary body with this text.
        if (in.peek() == 0) throw in.rejection("expected value");
        try {
            this.json = FACTORY.createParser(ObjectReadContext.empty(), (DataInput) in);
        } catch (JacksonException incompleteByteOrderMark) {
            throw in.rejection(incompleteByteOrderMark.getOriginalMessage());
        }
        this.bodyBytes = bodyBytes;
    }

    /**
     * Returns the next key of the object, or null after the last one. The caller must read or skip
     * each value.
     */
    public @Nullable String nextKey() {
        try {
            if (!started) start();
            String name = json.nextName();
            if (name == null) {
                if (json.currentToken() != JsonToken.END_OBJECT) {
                    throw in.rejection("key must be a string");
                }
                if (in.peek() != JsonInput.END) throw in.rejection("trailing characters");
                return null;
            }
            json.nextToken();
            key = name;
            if (rules != null) checkKey(rules);
            return name;
        } catch (JacksonException malformed) {
            // The error is not in the value of the last key.
            throw in.rejection(malformed.getOriginalMessage());
        }
    }

    /**
     * Makes {@link #nextKey} reject a key that breaks the rules. The caller rejects a blank value.
     */
    public JsonReader checking(StrictRequest strict) {
        rules = strict;
        return this;
    }

    private void checkKey(StrictRequest strict) {
        String violation = strict.violation(key, checkedKeys.contains(key), isNull());
        if (violation != null) throw in.rejection(violation);
        checkedKeys.add(key);
    }

    private void start() {
        started = true;
        JsonToken token = json.nextToken();
        if (token == null) throw in.rejection("expected value");
        if (token != JsonToken.START_OBJECT) throw wrongType("a map");
    }

    public void skip() {
        try {
            json.skipChildren();
        } catch (JacksonException malformed) {
            throw rejection(malformed);
        }
    }

    public String text() {
        String text = textOrNull();
        if (text == null) throw wrongType("a string");
        return text;
    }

    public @Nullable String textOrNull() {
        return switch (json.currentToken()) {
            case VALUE_NULL -> null;
            case VALUE_STRING -> requireUnicode(parseToken(this::string));
            default -> throw wrongType("a string");
        };
    }

    /** Reads a non-negative integer. JSON null gives the default. */
    public int nonNegativeInt(int defaultValue) {
        if (json.currentToken() == JsonToken.VALUE_NULL) return defaultValue;
        if (json.currentToken() != JsonToken.VALUE_NUMBER_INT) throw wrongType("usize");
        long value =
                json.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                        ? Long.MAX_VALUE
                        : parseToken(json::getLongValue);
        if (value < 0) {
            throw in.rejection(key + ": invalid value: integer `" + value + "`, expected usize");
        }
        return (int) Math.min(value, Integer.MAX_VALUE);
    }

    /** Reads a boolean. JSON null gives the default. */
    public boolean flag(boolean defaultValue) {
        return switch (json.currentToken()) {
            case VALUE_NULL -> defaultValue;
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            default -> throw wrongType("a boolean");
        };
    }

    /**
     * Reads a number. JSON null gives NaN, because the client writes non-finite numbers as null.
     */
    public double real() {
        return switch (json.currentToken()) {
            case VALUE_NULL -> Double.NaN;
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parseToken(json::getDoubleValue);
            default -> throw wrongType("f64");
        };
    }

    /** Reads one vector. */
    public float[] vector() {
        if (json.currentToken() != JsonToken.START_ARRAY) throw wrongType("a sequence");
        var reader = new FloatReader(in, 1024);
        int length = reader.read(key);
        endOfNumbers();
        return Arrays.copyOf(reader.elements(), length);
    }

    /**
     * Reads a list of vectors of equal dimension.
     *
     * @param dimensionMismatchMessage the error message for vectors of different dimensions
     */
    public Vectors vectors(String dimensionMismatchMessage) {
        if (json.currentToken() != JsonToken.START_ARRAY) throw wrongType("a sequence");
        var rows = new VectorRows(bodyBytes, dimensionMismatchMessage, memory);
        var reader = new FloatReader(in, 1024);
        try {
            for (int row = 0; json.nextToken() != JsonToken.END_ARRAY; row++) {
                if (json.currentToken() != JsonToken.START_ARRAY) throw wrongType("a sequence");
                long from = in.offset();
                int length = reader.read("vectors[" + row + "]");
                rows.add(
                        reader.elements(),
                        length,
                        (int) Math.min(in.offset() - from, Integer.MAX_VALUE));
                endOfNumbers();
            }
        } catch (JacksonException malformed) {
            throw rejection(malformed);
        }
        return rows.toVectors();
    }

    /** Reads a list of sparse vectors, each an object with {@code indices} and {@code values}. */
    public List<SparseVector> sparseVectors() {
        if (json.currentToken() != JsonToken.START_ARRAY) throw wrongType("a sequence");
        var vectors = new ArrayList<SparseVector>();
        try {
            while (json.nextToken() != JsonToken.END_ARRAY) {
                SparseVector vector = sparseVector(key + "[" + vectors.size() + "]");
                memory.countHeap(VALUE_BYTES + 8L * vector.size());
                vectors.add(vector);
            }
        } catch (JacksonException malformed) {
            throw rejection(malformed);
        }
        return vectors;
    }

    private SparseVector sparseVector(String field) {
        return sparseVector(field, /* keepZeros= */ false);
    }

    private SparseVector sparseVector(String field, boolean keepZeros) {
        if (json.currentToken() != JsonToken.START_OBJECT) throw wrongType(field, "a map");
        long[] indices = null;
        float[] values = null;
        for (String name; (name = json.nextName()) != null; ) {
            json.nextToken();
            switch (name) {
                case "indices" -> indices = sparseIndices(field + ".indices");
                case "values" -> values = sparseValues(field + ".values");
                default -> json.skipChildren();
            }
        }
        if (indices == null) throw in.rejection(field + ": missing field `indices`");
        if (values == null) throw in.rejection(field + ": missing field `values`");
        return SparseJson.vector(field, indices, values, keepZeros);
    }

    private long[] sparseIndices(String field) {
        if (json.currentToken() != JsonToken.START_ARRAY) throw wrongType(field, "a sequence");
        var indices = new long[16];
        int count = 0;
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (json.currentToken() != JsonToken.VALUE_NUMBER_INT
                    || json.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                    || json.getLongValue() < 0
                    || json.getLongValue() > SparseVector.INDEX_MAX) {
                throw wrongType(field, "u32");
            }
            SparseJson.checkLength(field, count + 1);
            if (count == indices.length) indices = Arrays.copyOf(indices, 2 * count);
            indices[count++] = json.getLongValue();
        }
        return Arrays.copyOf(indices, count);
    }

    private float[] sparseValues(String field) {
        if (json.currentToken() != JsonToken.START_ARRAY) throw wrongType(field, "a sequence");
        var values = new float[16];
        int count = 0;
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (!json.currentToken().isNumeric()) throw wrongType(field, "f32");
            SparseJson.checkLength(field, count + 1);
            if (count == values.length) values = Arrays.copyOf(values, 2 * count);
            values[count++] = (float) json.getDoubleValue();
        }
        return Arrays.copyOf(values, count);
    }

    private void endOfNumbers() {
        try {
            if (json.nextToken() != JsonToken.END_ARRAY) throw in.rejection("expected `]`");
        } catch (JacksonException malformed) {
            throw rejection(malformed);
        }
    }

    /** Reads a list of ids, each an integer below 2^63 or a string. */
    public Ids ids() {
        if (json.currentToken() != JsonToken.START_ARRAY) throw wrongType("a sequence");
        try {
            long[] ints = new long[16];
            int count = 0;
            JsonToken token;
            while ((token = json.nextToken()) == JsonToken.VALUE_NUMBER_INT) {
                if (count == ints.length) {
                    memory.countHeap((long) count * Long.BYTES);
                    ints = Arrays.copyOf(ints, count * 2);
                }
                ints[count] = intId(count);
                count++;
            }
            if (token == JsonToken.END_ARRAY) return Ids.of(Arrays.copyOf(ints, count));
            var mixed = new ArrayList<RowId>();
            for (int i = 0; i < count; i++) mixed.add(RowId.of(ints[i]));
            memory.countHeap((long) count * VALUE_BYTES);
            for (; token != JsonToken.END_ARRAY; token = json.nextToken()) {
                mixed.add(id(mixed.size()));
            }
            return Ids.of(mixed);
        } catch (JacksonException malformed) {
            throw rejection(malformed);
        }
    }

    private RowId id(int index) {
        return switch (json.currentToken()) {
            case VALUE_NUMBER_INT -> {
                memory.countHeap(VALUE_BYTES);
                yield RowId.of(intId(index));
            }
            case VALUE_STRING -> {
                String text = retained(string());
                if (!RowId.isUnicode(text)) throw unpairedSurrogate(key + "[" + index + "]");
                yield textId(text);
            }
            default -> throw invalidId(index);
        };
    }

    static RowId textId(String text) {
        if (text.isEmpty()) {
            throw new LynseException(
                    new LynseError.InvalidArgument(
                            "ids", "Invalid argument: string IDs cannot be empty"));
        }
        return RowId.of(text);
    }

    private long intId(int index) {
        if (json.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
            throw in.rejection(key + "[" + index + "]: an integer id must be below 2^63");
        }
        long value = json.getLongValue();
        if (value < 0) throw invalidId(index);
        return value;
    }

    private PlainTextRejection invalidId(int index) {
        return in.rejection(
                key
                        + "["
                        + index
                        + "]: data did not match any variant of untagged enum ExternalId");
    }

    /** Reads a list with one field object per row. Returns null for JSON null. */
    public @Nullable FieldRows fields() {
        if (json.currentToken() == JsonToken.VALUE_NULL) return null;
        if (json.currentToken() != JsonToken.START_ARRAY) throw wrongType("a sequence");
        var out = new FieldWriter(memory);
        int rows = 0;
        try {
            for (; json.nextToken() != JsonToken.END_ARRAY; rows++) {
                if (json.currentToken() != JsonToken.START_OBJECT) throw wrongType("a map");
                out.beginPresent();
                in.beginText();
                FieldJson.object(json, out);
                in.endText();
            }
        } catch (JacksonException malformed) {
            throw rejection(malformed);
        } catch (FieldFormatException invalid) {
            throw in.rejection(key + "[" + rows + "]: " + invalid.getMessage());
        }
        return new FieldRows(rows, FieldBlock.checked(out.toBuffer(), rows));
    }

    /** Returns whether the current value is JSON null. */
    public boolean isNull() {
        return json.currentToken() == JsonToken.VALUE_NULL;
    }

    /** Reads one object of fields. */
    public Fields fieldObject() {
        if (json.currentToken() != JsonToken.START_OBJECT) throw wrongType("a map");
        var out = new FieldWriter(memory);
        try {
            in.beginText();
            FieldJson.object(json, out);
            in.endText();
        } catch (JacksonException malformed) {
            throw rejection(malformed);
        } catch (FieldFormatException invalid) {
            throw in.rejection(key + ": " + invalid.getMessage());
        }
        if (out.size() > FieldChange.RESULT_BYTES_MAX) {
            throw in.rejection(key + ": cannot exceed " + FieldChange.RESULT_BYTES_MAX + " bytes");
        }
        // The object is copied when it is encoded, and decoded when the change is validated.
        memory.countHeap((long) out.size() * DECODED_FIELD_FACTOR);
        return Fields.trusted(out.toBytes());
    }

    /** Reads a list of paths, each as for {@link #keyPath}. */
    public List<KeyPath> keyPaths() {
        if (json.currentToken() != JsonToken.START_ARRAY) throw wrongType("a sequence");
        var paths = new ArrayList<KeyPath>();
        while (parseToken(json::nextToken) != JsonToken.END_ARRAY) paths.add(keyPath());
        return paths;
    }

    /** Reads a list of strings. */
    public List<String> texts() {
        if (json.currentToken() != JsonToken.START_ARRAY) throw wrongType("a sequence");
        var texts = new ArrayList<String>();
        while (parseToken(json::nextToken) != JsonToken.END_ARRAY) texts.add(retained(text()));
        return texts;
    }

    /** Reads a path: one literal key, or a list of the keys that lead through nested objects. */
    public KeyPath keyPath() {
        memory.countHeap(LIST_BYTES);
        if (json.currentToken() == JsonToken.VALUE_STRING) return KeyPath.of(retained(text()));
        if (json.currentToken() != JsonToken.START_ARRAY) {
            throw wrongType("a string or a sequence of strings");
        }
        var keys = new ArrayList<String>();
        while (parseToken(json::nextToken) != JsonToken.END_ARRAY) keys.add(retained(text()));
        if (keys.isEmpty() || keys.size() > KeyPath.SEGMENTS_MAX) {
            throw in.rejection(key + ": a path must have 1 to " + KeyPath.SEGMENTS_MAX + " keys");
        }
        return KeyPath.of(keys.toArray(String[]::new));
    }

    /** Reads a list with one object per row, which has the members of a {@link FieldUpdate}. */
    public List<FieldUpdate> fieldUpdates() {
        if (json.currentToken() != JsonToken.START_ARRAY) throw wrongType("a sequence");
        var rows = new ArrayList<FieldUpdate>();
        while (parseToken(json::nextToken) != JsonToken.END_ARRAY) {
            String field = key + "[" + rows.size() + "]";
            if (json.currentToken() != JsonToken.START_OBJECT) throw wrongType(field, "a map");
            memory.countHeap(4L * LIST_BYTES);
            var update = new FieldUpdate();
            while (parseToken(json::nextToken) != JsonToken.END_OBJECT) {
                String member = json.currentName();
                JsonToken _ = parseToken(json::nextToken);
                if (!update.read(member, this))
                    throw unknown(field + ": ", member, FieldUpdate.MEMBERS);
            }
            rows.add(update);
        }
        return rows;
    }

    /**
     * Reads a list with one object per row, with the optional members {@code named} and {@code
     * sparse}. A vector that is null is removed.
     */
    public List<VectorChanges> attachments() {
        if (json.currentToken() != JsonToken.START_ARRAY) throw wrongType("a sequence");
        var rows = new ArrayList<VectorChanges>();
        var reader = new FloatReader(in, 1024);
        try {
            while (json.nextToken() != JsonToken.END_ARRAY) {
                rows.add(rowAttachments(key + "[" + rows.size() + "]", reader));
            }
        } catch (JacksonException malformed) {
            throw rejection(malformed);
        }
        return rows;
    }

    private VectorChanges rowAttachments(String field, FloatReader reader) {
        if (json.currentToken() != JsonToken.START_OBJECT) throw wrongType(field, "a map");
        memory.countHeap(LIST_BYTES);
        var set = new ArrayList<VectorChanges.Named>();
        var remove = new ArrayList<String>();
        SparseVector sparse = null;
        var setSparse = new HashMap<String, SparseVector>();
        var removeSparse = new ArrayList<String>();
        boolean removeMain = false;
        for (String member; (member = json.nextName()) != null; ) {
            json.nextToken();
            switch (member) {
                case "named" -> namedVectors(field + ".named", reader, set, remove);
                case "sparse" -> {
                    sparse = isNull() ? SparseVector.EMPTY : sparseVector(field + ".sparse");
                    memory.countHeap(VALUE_BYTES + 8L * sparse.size());
                }
                case "named_sparse" ->
                        namedSparseVectors(field + ".named_sparse", setSparse, removeSparse);
                case "no_vector" -> removeMain = flag(false);
                default ->
                        throw unknown(
                                field + ": ",
                                member,
                                List.of("named", "sparse", "named_sparse", "no_vector"));
            }
        }
        return new VectorChanges(null, set, remove, sparse, removeMain, setSparse, removeSparse);
    }

    private void namedSparseVectors(
            String field, Map<String, SparseVector> set, List<String> remove) {
        if (json.currentToken() != JsonToken.START_OBJECT) throw wrongType(field, "a map");
        for (String name; (name = json.nextName()) != null; ) {
            String location = field + "." + abridged(retained(requireUnicode(name)));
            if (json.nextToken() == JsonToken.VALUE_NULL) {
                remove.add(name);
                continue;
            }
            SparseVector vector = sparseVector(location, /* keepZeros= */ true);
            memory.countHeap(LIST_BYTES + 8L * vector.size());
            if (set.put(name, vector) != null) throw in.rejection(location + ": duplicate name");
        }
    }

    private void namedVectors(
            String field, FloatReader reader, List<VectorChanges.Named> set, List<String> remove) {
        if (json.currentToken() != JsonToken.START_OBJECT) throw wrongType(field, "a map");
        for (String name; (name = json.nextName()) != null; ) {
            String location = field + "." + abridged(retained(requireUnicode(name)));
            if (json.nextToken() == JsonToken.VALUE_NULL) {
                remove.add(name);
                continue;
            }
            if (json.currentToken() != JsonToken.START_ARRAY)
                throw wrongType(location, "a sequence");
            in.ensureNumberBuffered();
            if (in.peek() == '[') {
                set.add(
                        new VectorChanges.Named(
                                name, multivector(location, reader), ElementType.FLOAT32, true));
                continue;
            }
            int length = reader.read(location);
            endOfNumbers();
            memory.countHeap(LIST_BYTES + (long) length * Float.BYTES);
            Vectors vector = Vectors.of(Arrays.copyOf(reader.elements(), length));
            set.add(new VectorChanges.Named(name, vector, ElementType.FLOAT32));
        }
    }

    /** Reads the rest of a list that starts with a vector. */
    private Vectors multivector(String field, FloatReader reader) {
        var rows = new ArrayList<float[]>();
        long elements = 0;
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (json.currentToken() != JsonToken.START_ARRAY) throw wrongType(field, "a sequence");
            int length = reader.read(field + "[" + rows.size() + "]");
            endOfNumbers();
            if (length == 0 || (!rows.isEmpty() && length != rows.getFirst().length)) {
                throw in.rejection(
                        field + ": all vectors must have the same dimension, and at least 1");
            }
            elements += length;
            if (elements >= VectorField.MULTIVECTOR_ELEMENTS_MAX) {
                throw in.rejection(
                        field
                                + ": a multivector must have fewer than "
                                + VectorField.MULTIVECTOR_ELEMENTS_MAX
                                + " elements");
            }
            memory.countHeap(VALUE_BYTES + 2L * length * Float.BYTES);
            rows.add(Arrays.copyOf(reader.elements(), length));
        }
        memory.uncountHeap(VALUE_BYTES * (long) rows.size() + elements * Float.BYTES);
        memory.countHeap(LIST_BYTES);
        return Vectors.of(rows.toArray(float[][]::new));
    }

    /**
     * The fields of a request.
     *
     * @param count the number of objects in the list
     */
    public record FieldRows(int count, FieldBlock block) {}

    /**
     * Reads any value as null, Boolean, Long, BigInteger, Double, String, List or Map. A list under
     * the key {@code vector} is read as float[].
     */
    @Nullable Object value() {
        try {
            if (key.equals("vector") && json.currentToken() == JsonToken.START_ARRAY) {
                return vector();
            }
            return tree(json.currentToken());
        } catch (JacksonException malformed) {
            throw rejection(malformed);
        }
    }

    private @Nullable Object tree(JsonToken token) {
        return switch (token) {
            case VALUE_NULL -> {
                memory.countHeap(VALUE_BYTES);
                yield null;
            }
            case VALUE_TRUE, VALUE_FALSE -> {
                memory.countHeap(VALUE_BYTES);
                yield token == JsonToken.VALUE_TRUE;
            }
            case VALUE_STRING -> retained(requireUnicode(string()));
            case VALUE_NUMBER_INT -> {
                memory.countHeap(VALUE_BYTES);
                yield json.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                        ? (Object) json.getBigIntegerValue()
                        : (Object) json.getLongValue();
            }
            case VALUE_NUMBER_FLOAT -> {
                memory.countHeap(VALUE_BYTES);
                yield json.getDoubleValue();
            }
            case START_ARRAY -> {
                memory.countHeap(LIST_BYTES);
                List<@Nullable Object> values = new ArrayList<>();
                for (JsonToken next; (next = json.nextToken()) != JsonToken.END_ARRAY; ) {
                    values.add(tree(next));
                }
                yield values;
            }
            case START_OBJECT -> {
                memory.countHeap(LIST_BYTES);
                Map<String, @Nullable Object> values = new LinkedHashMap<>();
                for (String name; (name = json.nextName()) != null; ) {
                    values.put(retained(requireUnicode(name)), tree(json.nextToken()));
                }
                yield values;
            }
            default -> throw in.rejection("expected value");
        };
    }

    /** Reads the current string, which can be as long as the body. */
    private String string() {
        in.beginText();
        try {
            return json.getString();
        } finally {
            in.endText();
        }
    }

    /**
     * Rejects a string without a UTF-8 encoding, which would otherwise be stored with a replacement
     * character.
     */
    private String requireUnicode(String text) {
        if (!RowId.isUnicode(text)) throw unpairedSurrogate(key);
        return text;
    }

    private static LynseException unpairedSurrogate(String field) {
        return new LynseException(
                LynseError.invalid(
                        field,
                        "Invalid argument: "
                                + field
                                + " must be valid Unicode, but contains an unpaired surrogate"));
    }

    /** Charges a retained string to the memory budget. */
    private String retained(String text) {
        memory.countHeap(VALUE_BYTES + 2L * text.length());
        return text;
    }

    /** Returns the current position in the format of serde's error messages. */
    public String location() {
        return in.location();
    }

    public PlainTextRejection missing(String field) {
        return in.rejection("missing field `" + field + "`");
    }

    private PlainTextRejection unknown(String prefix, String given, List<String> allowed) {
        return in.rejection(
                "%sunknown field `%s`, expected one of `%s`"
                        .formatted(prefix, abridged(given), String.join("`, `", allowed)));
    }

    private PlainTextRejection wrongType(String expected) {
        return wrongType(key, expected);
    }

    private PlainTextRejection wrongType(String field, String expected) {
        String prefix = field.isEmpty() ? "" : field + ": ";
        return in.rejection(prefix + "invalid type: " + describe() + ", expected " + expected);
    }

    private String describe() {
        JsonToken token = json.currentToken();
        return switch (token) {
            case VALUE_NULL -> "null";
            case VALUE_TRUE, VALUE_FALSE ->
                    "boolean `" + token.name().substring(6).toLowerCase(Locale.ROOT) + "`";
            case VALUE_STRING -> "string \"" + abridged(parseToken(this::string)) + "\"";
            case VALUE_NUMBER_INT -> "integer `" + parseToken(json::getString) + "`";
            case VALUE_NUMBER_FLOAT -> "floating point `" + parseToken(json::getString) + "`";
            case START_ARRAY -> "sequence";
            default -> "map";
        };
    }

    private static String abridged(String text) {
        return text.length() <= QUOTED_MAX ? text : text.substring(0, QUOTED_MAX) + "...";
    }

    /** Reads the current token's value. Jackson parses values lazily, so this can still fail. */
    private <T> T parseToken(Supplier<T> part) {
        try {
            return part.get();
        } catch (JacksonException malformed) {
            throw rejection(malformed);
        }
    }

    private PlainTextRejection rejection(JacksonException malformed) {
        String reason = malformed.getOriginalMessage();
        // Jackson itself detects invalid UTF-8, and unpaired surrogates in names, but does not name
        // the field.
        boolean invalidText = reason.contains("surrogate") || reason.contains("UTF-8");
        return in.rejection(invalidText ? key + " must be valid Unicode: " + reason : reason);
    }
}
