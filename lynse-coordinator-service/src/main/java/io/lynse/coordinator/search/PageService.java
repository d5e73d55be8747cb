package io.lynse.coordinator.search;

import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.merge.PageMerge;
import io.lynse.coordinator.routing.AttemptTimeouts;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.RowPartition;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.filter.Condition;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadCall;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.WholeRow;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Reads pages and counts of rows, and blobs and their keys, from the shard groups of a collection.
 */
public final class PageService {
    private static final Comparator<String> UTF8_ORDER =
            Comparator.comparing(
                    (String key) -> key.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

    private final GroupCalls groups;
    private final FormatGate gate;

    public PageService(GroupCalls groups, FormatGate gate) {
        this.groups = groups;
        this.gate = gate;
    }

    /** Reads one page in insertion order; see {@link PageMerge}. */
    public RowPage readPage(CollectionImage collection, PageRequest request, ReadCall call) {
        requireFilterLevel(collection, request.scope());
        List<ShardGroupId> targets = collection.table().groups();
        RequestMemory memory = call.memory();
        var merge = new PageMerge(request, targets.size());
        for (List<PageMerge.Fetch> fetches = merge.nextFetches();
                !fetches.isEmpty();
                fetches = merge.nextFetches()) {
            // Hold the memory, because in-flight reads can outlive an abandoned request.
            List<RowPage> pages =
                    groups.allOrThrow(
                            fetches,
                            fetch ->
                                    memory.whileRetained(() ->
                                            read(
                                                    targets.get(fetch.group()),
                                                    timeouts(request.scope()),
                                                    call.reading(),
                                                    call.deadline(),
                                                    (node, fence, attempt) ->
                                                            node.pages()
                                                                    .readPage(
                                                                            fence,
                                                                            collection.id(),
                                                                            fetch.request(),
                                                                            memory,
                                                                            attempt))));
            for (int i = 0; i < pages.size(); i++) merge.add(fetches.get(i).group(), pages.get(i));
        }
        RowPage page = merge.result(memory);
        if (page.rows().size() > 0 || !request.withVectors()) return page;
        return new RowPage(ReadService.withDimension(page.rows(), collection), List.of(), false);
    }

    /** Reads live rows by id or in id order. */
    public List<WholeRow> readWholeRows(
            CollectionImage collection, WholeRowRequest request, ReadCall call) {
        return new WholeRowRead(groups, gate, collection, request, call).run();
    }

    public long count(
            CollectionImage collection, RowScope scope, ReadContext context, Deadline deadline) {
        requireFilterLevel(collection, scope);
        List<Long> counts =
                groups.allOrThrow(
                        collection.table().groups(),
                        group ->
                                read(
                                        group,
                                        timeouts(scope),
                                        context,
                                        deadline,
                                        (node, fence, attempt) ->
                                                node.pages()
                                                        .count(
                                                                fence,
                                                                collection.id(),
                                                                scope,
                                                                attempt)));
        return counts.stream().mapToLong(Long::longValue).sum();
    }

    /** Reads a part of a blob from the group that stores its key. */
    public Optional<ByteBuffer> readBlob(
            CollectionImage collection, String key, BlobRange range, ReadCall call) {
        return read(
                RowPartition.groupOfBlob(collection, key),
                ReadService.SCAN_TIMEOUTS,
                call.reading(),
                call.deadline(),
                (node, fence, attempt) ->
                        node.blobs()
                                .readBlob(
                                        fence,
                                        collection.id(),
                                        key,
                                        range,
                                        call.memory(),
                                        attempt));
    }

    /** Returns the first keys after {@code after}, in the order of their UTF-8 bytes. */
    public List<String> listBlobKeys(
            CollectionImage collection,
            @Nullable String after,
            int limit,
            ReadContext context,
            Deadline deadline) {
        List<List<String>> keys =
                groups.allOrThrow(
                        collection.table().groups(),
                        group ->
                                read(
                                        group,
                                        ReadService.SCAN_TIMEOUTS,
                                        context,
                                        deadline,
                                        (node, fence, attempt) ->
                                                node.blobs()
                                                        .listBlobKeys(
                                                                fence,
                                                                collection.id(),
                                                                after,
                                                                limit,
                                                                attempt)));
        return keys.stream().flatMap(List::stream).sorted(UTF8_ORDER).limit(limit).toList();
    }

    private void requireFilterLevel(CollectionImage collection, RowScope scope) {
        FormatLevel level = Condition.formatLevel(FormatLevel.ATTACHMENTS, scope.where());
        for (ShardGroupId group : collection.table().groups()) gate.requireForReads(level, group);
    }

    private static AttemptTimeouts timeouts(RowScope scope) {
        return scope.where() == null ? ReadService.SCAN_TIMEOUTS : ReadService.FILTERED_TIMEOUTS;
    }

    private <T> T read(
            ShardGroupId group,
            AttemptTimeouts timeouts,
            ReadContext context,
            Deadline deadline,
            GroupCalls.ReadAttempt<T> attempt) {
        gate.requireForReads(FormatLevel.ATTACHMENTS, group);
        return groups.read(group, timeouts, context, deadline, attempt);
    }
}
