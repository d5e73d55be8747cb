package io.lynse.query.execution;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.query.api.LogQuery;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.plan.RowPosition;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/**
 * A request from a coordinator to a shard. It holds the whole state of the query, so any member of
 * the group can answer it.
 *
 * <p>The encoding is the protocol version, a byte for the kind, and the components in their order.
 */
sealed interface ShardRequest {
    /** Changes whenever the encoding, the planner or a partial state changes. */
    int PROTOCOL_VERSION = 1;

    /** A query over the events between two times, both inclusive. */
    record Scope(String text, long minTimeNanos, long maxTimeNanos) {
        static Scope of(LogQuery query) {
            if (query.toNanos() <= query.fromNanos()) return new Scope(query.text(), 1, 0);
            long max = query.toNanos() == Long.MAX_VALUE ? Long.MAX_VALUE : query.toNanos() - 1;
            return new Scope(query.text(), query.fromNanos(), max);
        }

        private static Scope read(ValueInput in) {
            return new Scope(in.readString(), in.readLong(), in.readLong());
        }

        private ValueOutput write(ValueOutput out) {
            return out.writeString(text).writeLong(minTimeNanos).writeLong(maxTimeNanos);
        }
    }

    /** The size of a page. A page has its first row even if the row exceeds {@code bytesMax}. */
    record PageSize(int rowsMax, int bytesMax) {
        static final int ROWS_MAX = 8192;
        static final int BYTES_MAX = 4 << 20;

        public PageSize {
            if (rowsMax < 0 || rowsMax > ROWS_MAX || bytesMax < 1 || bytesMax > BYTES_MAX)
                throw new IllegalArgumentException(
                        "invalid page size: " + rowsMax + " rows, " + bytesMax + " bytes");
        }
    }

    /** Asks for the partial states of the query's first aggregation. */
    record Aggregate(Scope scope) implements ShardRequest {}

    /**
     * Asks for a page of rows.
     *
     * @param catchUp whether the text is a live query, whose newest rows come first
     * @param countMax the shard counts its matches up to at least this number
     * @param after null for the first page
     * @param lastSequence the value from the first page; later events are ignored
     */
    record Page(
            Scope scope,
            boolean catchUp,
            PageSize size,
            long countMax,
            @Nullable RowPosition after,
            long lastSequence)
            implements ShardRequest {}

    /** Asks for the matches after a sequence number. Waits if there is no such event yet. */
    record Live(String text, long afterSequence, PageSize size, int waitMillis)
            implements ShardRequest {}

    record Streams() implements ShardRequest {}

    record Fields() implements ShardRequest {}

    default byte[] encode() {
        ValueOutput out = new ValueOutput().writeLong(PROTOCOL_VERSION);
        switch (this) {
            case Aggregate aggregate -> aggregate.scope.write(out.writeByte(1));
            case Page page -> {
                page.scope.write(out.writeByte(2)).writeBoolean(page.catchUp);
                out.writeLong(page.size.rowsMax).writeLong(page.size.bytesMax);
                out.writeLong(page.countMax).writeBoolean(page.after != null);
                if (page.after != null) page.after.write(out);
                out.writeLong(page.lastSequence);
            }
            case Live live -> {
                out.writeByte(3).writeString(live.text).writeLong(live.afterSequence);
                out.writeLong(live.size.rowsMax).writeLong(live.size.bytesMax);
                out.writeLong(live.waitMillis);
            }
            case Streams _ -> out.writeByte(4);
            case Fields _ -> out.writeByte(5);
        }
        return out.take();
    }

    /** Throws Unavailable for another protocol version, and InvalidArgument for malformed bytes. */
    static ShardRequest decode(byte[] bytes) {
        var in = new ValueInput(bytes);
        try {
            checkVersion(in.readLong());
            return switch (in.readByte()) {
                case 1 -> new Aggregate(Scope.read(in));
                case 2 ->
                        new Page(
                                Scope.read(in),
                                in.readBoolean(),
                                new PageSize(in.readInt(), in.readInt()),
                                in.readLong(),
                                in.readBoolean() ? RowPosition.read(in) : null,
                                in.readLong());
                case 3 ->
                        new Live(
                                in.readString(),
                                in.readLong(),
                                new PageSize(in.readInt(), in.readInt()),
                                in.readInt());
                case 4 -> new Streams();
                case 5 -> new Fields();
                default -> throw new IllegalArgumentException("unknown kind of query request");
            };
        } catch (IllegalArgumentException malformed) {
            throw new LynseException(
                    LynseError.invalid("request", String.valueOf(malformed.getMessage())),
                    malformed);
        }
    }

    private static void checkVersion(long version) {
        if (version == PROTOCOL_VERSION) return;
        throw new LynseException(
                new LynseError.Unavailable(
                        "the request uses log query protocol "
                                + version
                                + ", and this node supports "
                                + PROTOCOL_VERSION
                                + "; upgrade all nodes to the same version",
                        Duration.ofSeconds(1)));
    }
}
