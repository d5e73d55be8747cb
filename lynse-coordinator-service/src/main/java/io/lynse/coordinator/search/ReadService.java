package io.lynse.coordinator.search;

import io.lynse.coordinator.merge.RowsMerge;
import io.lynse.coordinator.routing.AttemptTimeouts;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.ReadKind;
import io.lynse.coordinator.routing.RowPartition;
import io.lynse.coordinator.routing.RowPartition.Part;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionPart;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadCall;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Rows;
import io.lynse.model.row.Vectors;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads rows and statistics from all shard groups of a collection. */
public final class ReadService {

    /**
     * For reads whose cost grows with the collection or the result. Listing field names scans every
     * row.
     */
    static final AttemptTimeouts SCAN_TIMEOUTS = AttemptTimeouts.fixed(Duration.ofSeconds(30));

    /**
     * For reads of a few rows or of counts. It is short, so that a lost response is retried well
     * before the client times out.
     */
    static final AttemptTimeouts LOOKUP_TIMEOUTS =
            new AttemptTimeouts(Duration.ofSeconds(5), SCAN_TIMEOUTS.last());

    /**
     * For filtered reads, because a new filter scans the fields of every row. The last attempt may
     * use the request's whole deadline.
     */
    static final AttemptTimeouts FILTERED_TIMEOUTS =
            new AttemptTimeouts(SCAN_TIMEOUTS.usual(), Duration.ofDays(1));

    static final int FEW_ROWS = 1000;

    /** The size limit for the ids in one call. The last id can exceed it by up to 96 KB. */
    private static final int IDS_BYTES_MAX = 1 << 20;

    private static final int ID_BYTES = 10;
    private static final int UTF8_BYTES_MAX = 3; // per Java char

    private final GroupCalls groups;

    public ReadService(GroupCalls groups) {
        this.groups = groups;
    }

    /**
     * Reads the selected rows.
     *
     * @throws LynseException InvalidArgument {@code external id X does not exist} if a requested id
     *     is missing
     */
    public Rows read(
            CollectionImage collection,
            RowSelection selection,
            boolean withVectors,
            boolean withFields,
            ReadCall call) {
        Rows rows =
                readAndMerge(selection, new ReadParams(collection, withVectors, withFields, call));
        return rows.size() > 0 || !withVectors ? rows : withDimension(rows, collection);
    }

    /** Makes an empty result report the vector dimension. */
    static Rows withDimension(Rows rows, CollectionImage collection) {
        return new Rows(
                rows.ids(),
                new Vectors(0, collection.dimension(), ElementType.FLOAT32, ByteBuffer.allocate(0)),
                rows.fields(),
                rows.stamps());
    }

    /** The parameters that all calls of one read share. */
    private record ReadParams(
            CollectionImage collection, boolean withVectors, boolean withFields, ReadCall call) {}

    private Rows readAndMerge(RowSelection selection, ReadParams params) {
        return switch (selection) {
            case RowSelection.ById(Ids ids) -> byId(ids, params);
            case RowSelection.Head(int n) ->
                    RowsMerge.head(readAllGroups(selection, params), n, params.call.memory());
            case RowSelection.Tail(int n) ->
                    RowsMerge.tail(readAllGroups(selection, params), n, params.call.memory());
            case RowSelection.Deleted(), RowSelection.Where(_) ->
                    RowsMerge.byStamp(readAllGroups(selection, params), params.call.memory());
        };
    }

    /** Returns whether a row has this id, even if it has a tombstone. */
    public boolean hasRow(
            CollectionImage collection, Ids id, ReadContext context, Deadline deadline) {
        if (!id.get(0).isStorable()) return false;
        var part = RowPartition.of(collection, id).getFirst();
        return readGroup(
                                part.group(),
                                new RowSelection.ById(id),
                                new ReadParams(
                                        collection,
                                        false,
                                        false,
                                        new ReadCall(RequestMemory.unbounded(), context, deadline)))
                        .size()
                > 0;
    }

    /** Returns how many of the distinct ids have a row, even one with a tombstone. */
    public long countExisting(CollectionImage collection, Ids ids, Deadline deadline) {
        Ids storable = Ids.of(ids.toList().stream().filter(RowId::isStorable).distinct().toList());
        var params =
                new ReadParams(
                        collection,
                        false,
                        false,
                        ReadCall.defaults(RequestMemory.unbounded(), deadline));
        List<Part> parts =
                RowPartition.of(collection, storable).stream()
                        .flatMap(part -> splitBySize(part, storable))
                        .toList();
        return groups
                .allOrThrow(
                        parts,
                        part ->
                                readGroup(
                                        part.group(),
                                        new RowSelection.ById(storable.pick(part.rows())),
                                        params))
                .stream()
                .mapToLong(Rows::size)
                .sum();
    }

    private Rows byId(Ids ids, ReadParams params) {
        for (RowId id : ids.toList()) if (!id.isStorable()) throw missing(id);
        Ids distinct = distinct(ids);
        List<Part> parts =
                RowPartition.of(params.collection, distinct).stream()
                        .flatMap(part -> splitBySize(part, distinct))
                        .toList();
        List<Rows> found =
                groups.allOrThrow(
                        parts,
                        part ->
                                readGroup(
                                        part.group(),
                                        new RowSelection.ById(distinct.pick(part.rows())),
                                        params));
        return switch (RowsMerge.byIds(found, ids, params.call.memory())) {
            case RowsMerge.Lookup.All(Rows rows) -> rows;
            case RowsMerge.Lookup.Missing(RowId id) -> throw missing(id);
        };
    }

    private static LynseException missing(RowId id) {
        return new LynseException(
                LynseError.invalid(
                        "ids", "Invalid argument: external id " + id + " does not exist"));
    }

    /** Splits a part so that the ids of each call fit in one message. */
    static Stream<Part> splitBySize(Part part, Ids ids) {
        var parts = Stream.<Part>builder();
        int from = 0;
        int bytes = 0;
        for (int i = 0; i < part.rows().length; i++) {
            bytes +=
                    ids.get(part.rows()[i]) instanceof RowId.TextId(String text)
                            ? ID_BYTES + UTF8_BYTES_MAX * text.length()
                            : ID_BYTES;
            if (bytes < IDS_BYTES_MAX && i < part.rows().length - 1) continue;
            parts.add(new Part(part.group(), Arrays.copyOfRange(part.rows(), from, i + 1)));
            from = i + 1;
            bytes = 0;
        }
        return parts.build();
    }

    private static Ids distinct(Ids ids) {
        var unique = new LinkedHashSet<>(ids.toList());
        return unique.size() == ids.size() ? ids : Ids.of(List.copyOf(unique));
    }

    private List<Rows> readAllGroups(RowSelection selection, ReadParams params) {
        return groups.allOrThrow(
                params.collection.table().groups(), group -> readGroup(group, selection, params));
    }

    private Rows readGroup(ShardGroupId group, RowSelection selection, ReadParams params) {
        AttemptTimeouts timeouts =
                switch (selection) {
                    case RowSelection.ById(Ids ids) when ids.size() <= FEW_ROWS -> LOOKUP_TIMEOUTS;
                    case RowSelection.Where _ -> FILTERED_TIMEOUTS;
                    default -> SCAN_TIMEOUTS;
                };
        RequestMemory memory = params.call.memory();
        // Hold the memory, because in-flight reads can outlive an abandoned request.
        return memory.whileRetained(() ->
                groups.read(
                        group,
                        selection instanceof RowSelection.ById(Ids ids)
                                ? ReadKind.lookup(ids.size())
                                : ReadKind.BULK,
                        timeouts,
                        params.call.reading(),
                        params.call.deadline(),
                        (node, fence, attempt) ->
                                node.readRows(
                                        fence,
                                        params.collection.id(),
                                        selection,
                                        params.withVectors,
                                        params.withFields,
                                        memory,
                                        attempt)));
    }

    /**
     * Returns the statistics summed over all groups. The collection's settings come from the
     * metadata.
     */
    public CollectionStats stats(
            CollectionImage collection,
            boolean withFieldNames,
            ReadContext context,
            Deadline deadline) {
        return combineStats(
                collection, statsPerGroup(collection, withFieldNames, context, deadline));
    }

    /** Returns the statistics of each group, in the order of the collection's groups. */
    public List<CollectionStats> statsPerGroup(
            CollectionImage collection,
            boolean withFieldNames,
            ReadContext context,
            Deadline deadline) {
        return groups.allOrThrow(
                collection.table().groups(),
                group -> groupStats(collection, group, withFieldNames, context, deadline));
    }

    /** Returns the sorted field names of all groups. Each response is charged when it arrives. */
    public List<String> fieldNames(CollectionImage collection, ReadCall call) {
        RequestMemory memory = call.memory();
        List<CollectionStats> responses =
                groups.allOrThrow(
                        collection.table().groups(),
                        group -> {
                            CollectionStats stats =
                                    groupStats(
                                            collection,
                                            group,
                                            true,
                                            call.reading(),
                                            call.deadline());
                            memory.countHeap(
                                    stats.fieldNames().stream()
                                            .mapToLong(CollectionStats::fieldNameBytes)
                                            .sum());
                            return stats;
                        });
        return combineStats(collection, responses).fieldNames();
    }

    private CollectionStats groupStats(
            CollectionImage collection,
            ShardGroupId group,
            boolean withFieldNames,
            ReadContext context,
            Deadline deadline) {
        return groups.read(
                group,
                withFieldNames ? ReadKind.BULK : ReadKind.lookup(0),
                withFieldNames ? SCAN_TIMEOUTS : LOOKUP_TIMEOUTS,
                context,
                deadline,
                (node, fence, attempt) ->
                        node.describe(fence, collection.id(), withFieldNames, attempt));
    }

    /** Returns the size and the index state of a collection, summed over all groups. */
    public CollectionPart indexProgress(CollectionImage collection, Deadline deadline) {
        CollectionId id = collection.id();
        GroupCalls.ReadAttempt<Map<CollectionId, CollectionPart>> describe =
                (node, fence, attempt) ->
                        Map.of(id, node.collectionPart(fence, groups.image(), id, attempt));
        var reports =
                groups.allOrThrow(
                        collection.table().groups(),
                        group ->
                                GroupParts.read(
                                        groups,
                                        group,
                                        LOOKUP_TIMEOUTS,
                                        /* allowsPartial= */ false,
                                        deadline,
                                        describe));
        return reports.stream()
                .flatMap(parts -> parts.values().stream())
                .reduce(CollectionPart::plus)
                .orElseThrow();
    }

    static CollectionStats combineStats(CollectionImage collection, List<CollectionStats> groups) {
        var fieldNames = new TreeSet<String>();
        groups.forEach(group -> fieldNames.addAll(group.fieldNames()));
        return new CollectionStats(
                collection.info(),
                groups.stream().mapToLong(CollectionStats::rows).sum(),
                groups.stream().mapToLong(CollectionStats::tombstones).sum(),
                groups.stream().mapToLong(CollectionStats::largestIntId).max().orElse(-1),
                groups.stream().mapToLong(CollectionStats::rowsEver).sum(),
                groups.stream().anyMatch(CollectionStats::holdsTextIds),
                List.copyOf(fieldNames),
                "");
    }
}
