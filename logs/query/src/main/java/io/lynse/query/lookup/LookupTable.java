package io.lynse.query.lookup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.wire.Varints;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * An immutable table of values. It stays encoded in memory, and a cell is decoded when it is read.
 * The bytes are the stored format. Numbers are big-endian:
 *
 * <pre>
 * byte size
 *    0    1  the format, which is 1
 *    1    8  the time of the last change, in milliseconds since 1970
 *    9    4  the size of the table in bytes
 *   13    4  the number of rows
 *   17    4  the number of columns
 *   21    n  one cell with the name of each column, and then the cells of each row
 * </pre>
 *
 * <p>A cell starts with a varint. It is 0 for no value, 1 before an integer (a zigzag varint), 2
 * before a double (8 bytes), 3 for false, 4 for true, 5 before a time (the seconds as a zigzag
 * varint, and the nanoseconds as a varint), and 6 before a multivalue (a varint count, and that
 * many cells). A value from 8 up is 8 plus the length of the UTF-8 text that follows.
 */
public final class LookupTable {

    public static final int BYTES_MAX = 16 << 20;
    public static final int ROWS_MAX = 1_000_000;
    public static final int COLUMNS_MAX = 1_000;

    /** The maximum size of the part before the rows, which is all that {@link #describe} needs. */
    public static final int HEADER_BYTES_MAX = 60_000;

    private static final int FORMAT = 1;
    private static final int FIXED_BYTES = 21;
    private static final int NULL = 0;
    private static final int INTEGER = 1;
    private static final int DOUBLE = 2;
    private static final int FALSE = 3;
    private static final int TRUE = 4;
    private static final int TIME = 5;
    private static final int LIST = 6;
    private static final int TEXT = 8;

    /** What a listing shows of a table. */
    public record Description(List<String> columns, int rows, int bytes, Instant updated) {}

    private final byte[] bytes;
    private final Description description;
    private final int firstRow;

    /** Wraps a stored table, without a copy. */
    public LookupTable(byte[] bytes) {
        this.bytes = bytes;
        ByteBuffer in = ByteBuffer.wrap(bytes);
        description = readHeader(in);
        firstRow = in.position();
    }

    /** Describes a stored table from at least its first {@link #HEADER_BYTES_MAX} bytes. */
    public static Description describe(byte[] start) {
        return readHeader(ByteBuffer.wrap(start));
    }

    private static Description readHeader(ByteBuffer in) {
        if (in.get() != FORMAT) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "a newer version of Lynse wrote a lookup table; upgrade this node"));
        }
        Instant updated = Instant.ofEpochMilli(in.getLong());
        int size = in.getInt();
        int rows = in.getInt();
        var columns = new ArrayList<String>();
        for (int left = in.getInt(); left > 0; left--)
            columns.add((String) Objects.requireNonNull(readCell(in)));
        return new Description(List.copyOf(columns), rows, size, updated);
    }

    public Description description() {
        return description;
    }

    public List<String> columns() {
        return description.columns();
    }

    /** Returns the stored form, which the caller must not modify. */
    public byte[] bytes() {
        return bytes;
    }

    /** Returns a cursor before the first row. */
    public Cursor rows() {
        return new Cursor();
    }

    /** Reads rows in their order. Not thread-safe. */
    public final class Cursor {
        private final ByteBuffer in = ByteBuffer.wrap(bytes).position(firstRow);

        private Cursor() {}

        public boolean hasNext() {
            return in.hasRemaining();
        }

        /** Returns one value or null for each column. */
        public List<@Nullable Object> next() {
            var row = new ArrayList<@Nullable Object>(columns().size());
            for (int i = 0; i < columns().size(); i++) row.add(readCell(in));
            return row;
        }

        /** Returns the position of the next row, for {@link #seek}. */
        int position() {
            return in.position();
        }

        Cursor seek(int position) {
            in.position(position);
            return this;
        }
    }

    private static @Nullable Object readCell(ByteBuffer in) {
        int tag = (int) readVarint(in);
        return switch (tag) {
            case NULL -> null;
            case INTEGER -> Varints.unzigzag(readVarint(in));
            case DOUBLE -> in.getDouble();
            case FALSE -> false;
            case TRUE -> true;
            case TIME -> Instant.ofEpochSecond(Varints.unzigzag(readVarint(in)), readVarint(in));
            case LIST -> {
                var values = new ArrayList<Object>();
                for (long left = readVarint(in); left > 0; left--)
                    values.add(Objects.requireNonNull(readCell(in)));
                yield List.copyOf(values);
            }
            default -> {
                var text = new byte[tag - TEXT];
                in.get(text);
                yield new String(text, UTF_8);
            }
        };
    }

    private static long readVarint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) return value;
        }
    }

    /** Encodes a table row by row. It throws InvalidArgument when the table exceeds a limit. */
    public static final class Builder {
        private final int columns;
        private ByteBuffer out = ByteBuffer.allocate(1024).position(FIXED_BYTES);
        private int rows;

        /** Starts a table with distinct column names. */
        public Builder(List<String> names) {
            columns = names.size();
            if (columns > COLUMNS_MAX) throw tooLarge(COLUMNS_MAX + " columns");
            names.forEach(this::writeCell);
            if (out.position() > HEADER_BYTES_MAX)
                throw tooLarge(HEADER_BYTES_MAX + " bytes of column names");
        }

        /** Adds a row. If it is shorter than the table is wide, its last cells have no value. */
        public void add(List<? extends @Nullable Object> row) {
            if (++rows > ROWS_MAX) throw tooLarge(ROWS_MAX + " rows");
            for (int i = 0; i < columns; i++) writeCell(i < row.size() ? row.get(i) : null);
        }

        /** Returns the size of the table so far. The builder takes up to twice as much memory. */
        public int bytes() {
            return out.position();
        }

        public LookupTable build(Instant updated) {
            var bytes = new byte[out.position()];
            out.get(0, bytes);
            ByteBuffer.wrap(bytes)
                    .put((byte) FORMAT)
                    .putLong(updated.toEpochMilli())
                    .putInt(bytes.length)
                    .putInt(rows)
                    .putInt(columns);
            return new LookupTable(bytes);
        }

        private void writeCell(@Nullable Object value) {
            switch (value) {
                case null -> writeVarint(NULL);
                case Long number -> {
                    writeVarint(INTEGER);
                    writeVarint(Varints.zigzag(number));
                }
                case Double number -> {
                    writeVarint(DOUBLE);
                    withRoom(Double.BYTES).putDouble(number);
                }
                case Boolean flag -> writeVarint(flag ? TRUE : FALSE);
                case Instant time -> {
                    writeVarint(TIME);
                    writeVarint(Varints.zigzag(time.getEpochSecond()));
                    writeVarint(time.getNano());
                }
                case List<?> values -> {
                    writeVarint(LIST);
                    writeVarint(values.size());
                    values.forEach(this::writeCell);
                }
                default -> {
                    byte[] text = value.toString().getBytes(UTF_8);
                    writeVarint((long) TEXT + text.length);
                    withRoom(text.length).put(text);
                }
            }
        }

        private void writeVarint(long value) {
            long rest = value;
            for (; (rest & ~0x7fL) != 0; rest >>>= 7) withRoom(1).put((byte) (rest | 0x80));
            withRoom(1).put((byte) rest);
        }

        private ByteBuffer withRoom(int more) {
            long needed = (long) out.position() + more;
            if (needed > BYTES_MAX) throw tooLarge((BYTES_MAX >> 20) + " MiB");
            if (needed > out.capacity())
                out = ByteBuffer.allocate((int) Math.min(BYTES_MAX, 2 * needed)).put(out.flip());
            return out;
        }

        private static LynseException tooLarge(String limit) {
            return new LynseException(
                    LynseError.invalid(
                            "table",
                            "a lookup table can have at most "
                                    + limit
                                    + "; remove rows or columns, or split the table"));
        }
    }
}
