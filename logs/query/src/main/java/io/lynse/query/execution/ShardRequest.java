package io.lynse.query.execution;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.error.ReasonCode;
import io.lynse.query.aggregate.GroupPage;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.command.ParsedQuery;
import io.lynse.query.command.QueryParser;
import io.lynse.query.plan.QueryPlan;
import io.lynse.query.plan.QueryPlanner;
import io.lynse.query.plan.RowPosition;
import io.lynse.query.syntax.QueryEnvironment;
import io.lynse.query.syntax.QueryNotes;
import io.lynse.query.syntax.Subquery;

import org.jspecify.annotations.Nullable;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A request from a coordinator to a shard. It holds the whole state of the query, so any member of
 * the group can answer it.
 *
 * <p>The encoding is the protocol version, a byte for the kind, and the components in their order.
 * {@link ScopedRequest} uses the kind 40.
 */
sealed interface ShardRequest {
    /**
     * The newest version. It changes whenever the encoding, the meaning of a text, the planner or a
     * partial state changes. A request has the oldest version that gives its text the same meaning,
     * so that older shards answer the queries that they understand, and refuse the others.
     */
    int PROTOCOL_VERSION = 5;

    /**
     * One pipeline of a query, over the events between two times, both inclusive.
     *
     * @param environment is sent from version 3. It changes nothing in a query of an older version.
     * @param position the {@link Subquery#position} of the pipeline
     */
    record Scope(
            String text,
            long minTimeNanos,
            long maxTimeNanos,
            QueryEnvironment environment,
            int position) {
        /** Creates the scope of a main pipeline in the default environment. */
        Scope(String text, long minTimeNanos, long maxTimeNanos) {
            this(text, minTimeNanos, maxTimeNanos, QueryEnvironment.DEFAULT, Subquery.MAIN);
        }

        /** Resolves the time range in the text. Shards ignore that range, and use only this one. */
        static Scope of(
                LogQuery query,
                ParsedQuery parsed,
                QueryEnvironment environment,
                int position,
                QueryPlan plan) {
            // Equal requests share a cached result, so the time is sent only if it matters.
            Instant now = parsed.usesNow() ? query.now() : Instant.EPOCH;
            var sent =
                    new QueryEnvironment(
                            query.zone(), now, environment.results(), environment.derivesLevel());
            long from =
                    Math.max(query.fromNanos(), plan.startNanos(query.now(), query.zoneOrUtc()));
            long to = Math.min(query.toNanos(), plan.endNanos(query.now(), query.zoneOrUtc()));
            if (to <= from) return new Scope(query.text(), 1, 0, sent, position);
            long last = to == Long.MAX_VALUE ? Long.MAX_VALUE : to - 1;
            return new Scope(query.text(), from, last, sent, position);
        }

        /** Returns the part of this scope between two inclusive times. */
        Scope between(long minNanos, long maxNanos) {
            return new Scope(
                    text,
                    Math.max(minNanos, minTimeNanos),
                    Math.min(maxNanos, maxTimeNanos),
                    environment,
                    position);
        }

        QueryPlan plan() {
            return QueryPlanner.plan(QueryParser.parse(text, environment).pipeline(position));
        }

        private static Scope read(ValueInput in, long version) {
            String text = in.readString();
            return new Scope(
                    text,
                    in.readLong(),
                    in.readLong(),
                    readEnvironment(text, in, version),
                    version < 3 ? Subquery.MAIN : in.readInt());
        }

        private ValueOutput write(ValueOutput out, int version) {
            out.writeString(text).writeLong(minTimeNanos).writeLong(maxTimeNanos);
            return version < 3 ? out : writeEnvironment(environment, out).writeLong(position);
        }
    }

    private static ValueOutput writeEnvironment(QueryEnvironment environment, ValueOutput out) {
        ZoneId zone = environment.zone();
        out.writeString(zone == null ? "" : zone.getId());
        Instant now = environment.now();
        out.writeLong(now.getEpochSecond()).writeLong(now.getNano());
        out.writeLong(environment.results().size());
        environment
                .results()
                .forEach((position, rows) -> {
                    out.writeLong(position).writeLong(rows.size());
                    rows.forEach(out::writeRow);
                });
        return out;
    }

    /** The protocol version determines whether {@code detected_level} is derived. */
    private static QueryEnvironment readEnvironment(String text, ValueInput in, long version) {
        QueryEnvironment sent = version < 3 ? QueryEnvironment.DEFAULT : readEnvironment(in);
        return version < QueryNotes.LEVEL_VERSION ? QueryParser.withStoredLevel(text, sent) : sent;
    }

    private static QueryEnvironment readEnvironment(ValueInput in) {
        String zone = in.readString();
        Instant now = Instant.ofEpochSecond(in.readLong(), in.readLong());
        var results = new TreeMap<Integer, List<Map<String, Object>>>();
        for (int left = in.readCount(); left > 0; left--) {
            var rows = new ArrayList<Map<String, Object>>();
            results.put(in.readInt(), rows);
            for (int count = in.readCount(); count > 0; count--) rows.add(in.readRow());
        }
        return new QueryEnvironment(zone.isEmpty() ? null : ZoneId.of(zone), now, results, true);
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
     * Asks for a page of those states. Like {@link FindFields}, it needs no new version.
     *
     * @param lastSequence the value from the first response, or {@link #LATEST}; later events are
     *     ignored
     */
    record Groups(Scope scope, GroupPage page, long lastSequence) implements ShardRequest {
        static final long LATEST = Long.MAX_VALUE;
    }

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
    record Live(
            String text,
            long afterSequence,
            PageSize size,
            int waitMillis,
            QueryEnvironment environment)
            implements ShardRequest {
        private static Live read(ValueInput in, long version) {
            String text = in.readString();
            return new Live(
                    text,
                    in.readLong(),
                    new PageSize(in.readInt(), in.readInt()),
                    in.readInt(),
                    readEnvironment(text, in, version));
        }
    }

    record Streams() implements ShardRequest {}

    /**
     * Asks for the blocks that a cutoff would drop. Like {@link FindFields}, it needs no new
     * version.
     */
    record Expiring(long arrivedBeforeMillis) implements ShardRequest {}

    /** Asks for the blocks of all streams. Like {@link FindFields}, it needs no new version. */
    record Blocks() implements ShardRequest {}

    record Fields() implements ShardRequest {}

    /** Asks for {@link FieldCounts#bounded}. Like {@link FindFields}, it needs no new version. */
    record FrequentFields(List<String> names) implements ShardRequest {}

    private static List<String> readNames(ValueInput in) {
        var names = new ArrayList<String>();
        for (int left = in.readCount(); left > 0; left--) names.add(in.readString());
        return names;
    }

    /** Asks for the next events that a query with {@code delete} selects. It changes nothing. */
    record FindDeletion(Scope scope, boolean dryRun, DeletionScan.Cursor cursor)
            implements ShardRequest {}

    /**
     * Asks for the stored fields in the scope, until all the names are found. This request needs no
     * new version: a shard that lacks it reports an invalid request, which is not retried.
     */
    record FindFields(Scope scope, List<String> names, int chunksMax) implements ShardRequest {
        private static FindFields read(ValueInput in, long version) {
            return new FindFields(Scope.read(in, version), readNames(in), in.readInt());
        }
    }

    /**
     * Returns the start of the time range, or Long.MAX_VALUE if the request reads no events or only
     * new ones.
     */
    default long minTimeNanos() {
        return switch (this) {
            case Aggregate aggregate -> aggregate.scope.minTimeNanos;
            case Groups groups -> groups.scope.minTimeNanos;
            case Page page -> page.scope.minTimeNanos;
            case FindFields find -> find.scope.minTimeNanos;
            case FindDeletion find -> find.scope.minTimeNanos;
            case Fields _, FrequentFields _ -> Long.MIN_VALUE;
            case Live _, Expiring _, Blocks _, Streams _ -> Long.MAX_VALUE;
        };
    }

    /** Returns the environment of the query, or the default one if the request has no query. */
    default QueryEnvironment environment() {
        return switch (this) {
            case Aggregate aggregate -> aggregate.scope.environment;
            case Groups groups -> groups.scope.environment;
            case Page page -> page.scope.environment;
            case FindFields find -> find.scope.environment;
            case FindDeletion find -> find.scope.environment;
            case Live live -> live.environment;
            case Expiring _, Blocks _, Streams _, Fields _, FrequentFields _ ->
                    QueryEnvironment.DEFAULT;
        };
    }

    private static int version(Scope scope) {
        QueryEnvironment environment = scope.environment;
        if (environment.results().isEmpty())
            return QueryParser.parse(scope.text, environment).version();
        // The rows of subqueries are sent from version 3, and add no newer syntax.
        return Math.max(3, QueryParser.parse(scope.text, environment.withoutResults()).version());
    }

    private int version() {
        return switch (this) {
            case Aggregate aggregate -> version(aggregate.scope);
            case Groups groups -> version(groups.scope);
            case Page page -> version(page.scope);
            case Live live -> QueryParser.parse(live.text, live.environment).version();
            case FindFields find -> version(find.scope);
            case Expiring _, Blocks _, Streams _, Fields _, FrequentFields _ -> 1;
            case FindDeletion find -> version(find.scope);
        };
    }

    /**
     * Throws INVALID_QUERY if an older coordinator has read the text differently. It would ignore a
     * time range in the text, or expect another split of the commands.
     */
    static void requireSameMeaning(byte[] bytes, ShardRequest decoded) {
        if (new ValueInput(bytes).readLong() >= decoded.version()) return;
        throw new QueryException(
                QueryException.Code.INVALID_QUERY,
                "The query uses syntax that the coordinating node does not support.",
                "Send the query to an upgraded node, or finish the upgrade.");
    }

    default byte[] encode() {
        int version = version();
        ValueOutput out = new ValueOutput().writeLong(version);
        switch (this) {
            case Aggregate aggregate -> aggregate.scope.write(out.writeByte(1), version);
            case Groups groups ->
                    groups.page
                            .write(groups.scope.write(out.writeByte(48), version))
                            .writeLong(groups.lastSequence);
            case Page page -> {
                page.scope.write(out.writeByte(2), version).writeBoolean(page.catchUp);
                out.writeLong(page.size.rowsMax).writeLong(page.size.bytesMax);
                out.writeLong(page.countMax).writeBoolean(page.after != null);
                if (page.after != null) page.after.write(out);
                out.writeLong(page.lastSequence);
            }
            case Live live -> {
                out.writeByte(3).writeString(live.text).writeLong(live.afterSequence);
                out.writeLong(live.size.rowsMax).writeLong(live.size.bytesMax);
                out.writeLong(live.waitMillis);
                if (version >= 3) writeEnvironment(live.environment, out);
            }
            case Blocks _ -> out.writeByte(24);
            case Streams _ -> out.writeByte(4);
            case Expiring expiring -> out.writeByte(16).writeLong(expiring.arrivedBeforeMillis);
            case Fields _ -> out.writeByte(5);
            case FrequentFields(List<String> names) -> {
                out.writeByte(47).writeLong(names.size());
                names.forEach(out::writeString);
            }
            case FindDeletion find ->
                    find.cursor.write(
                            find.scope.write(out.writeByte(39), version).writeBoolean(find.dryRun));
            case FindFields find -> {
                find.scope.write(out.writeByte(6), version).writeLong(find.names.size());
                find.names.forEach(out::writeString);
                out.writeLong(find.chunksMax);
            }
        }
        return out.take();
    }

    /** Returns whether an encoded request is {@link Live}. Reads only its version and its kind. */
    static boolean isLive(byte[] bytes) {
        var in = new ValueInput(bytes);
        in.readLong();
        return in.readByte() == 3;
    }

    /**
     * Decodes a request, and leaves the input at its end. Throws Unavailable for a newer protocol
     * version, InvalidArgument for malformed bytes, and QueryException if it must parse an invalid
     * text.
     */
    static ShardRequest read(ValueInput in) {
        try {
            long version = in.readLong();
            checkVersion(version);
            return switch (in.readByte()) {
                case 1 -> new Aggregate(Scope.read(in, version));
                case 48 -> new Groups(Scope.read(in, version), GroupPage.read(in), in.readLong());
                case 2 ->
                        new Page(
                                Scope.read(in, version),
                                in.readBoolean(),
                                new PageSize(in.readInt(), in.readInt()),
                                in.readLong(),
                                in.readBoolean() ? RowPosition.read(in) : null,
                                in.readLong());
                case 3 -> Live.read(in, version);
                case 4 -> new Streams();
                case 24 -> new Blocks();
                case 5 -> new Fields();
                case 47 -> new FrequentFields(readNames(in));
                case 39 ->
                        new FindDeletion(
                                Scope.read(in, version),
                                in.readBoolean(),
                                DeletionScan.Cursor.read(in));
                case 6 -> FindFields.read(in, version);
                case 16 -> new Expiring(in.readLong());
                default -> throw new IllegalArgumentException("unknown kind of query request");
            };
        } catch (IllegalArgumentException | DateTimeException malformed) {
            throw new LynseException(
                    LynseError.invalid("request", String.valueOf(malformed.getMessage())),
                    malformed);
        }
    }

    private static void checkVersion(long version) {
        if (version >= 1 && version <= PROTOCOL_VERSION) return;
        throw new LynseException(
                new LynseError.Unavailable(
                        "the request uses log query protocol "
                                + version
                                + ", and this node supports "
                                + PROTOCOL_VERSION
                                + "; upgrade all nodes to the same version",
                        Duration.ofSeconds(1),
                        ReasonCode.UNSUPPORTED_QUERY_PROTOCOL));
    }
}
