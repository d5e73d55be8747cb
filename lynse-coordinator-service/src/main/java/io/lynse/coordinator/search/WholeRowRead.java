package io.lynse.coordinator.search;

import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.merge.ScanMerge;
import io.lynse.coordinator.routing.AttemptTimeouts;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.ReadKind;
import io.lynse.coordinator.routing.RowPartition;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.filter.Condition;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.request.ReadCall;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.WholeRow;
import io.lynse.model.version.FormatLevel;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/** One read of whole rows from the shard groups of a collection. */
record WholeRowRead(
        GroupCalls groups,
        FormatGate gate,
        CollectionImage collection,
        WholeRowRequest request,
        ReadCall call) {

    List<WholeRow> run() {
        return switch (request.selection()) {
            case WholeRowRequest.ById(Ids ids) -> retrieve(ids);
            case WholeRowRequest.Scan scan -> scan(scan);
        };
    }

    private List<WholeRow> retrieve(Ids requested) {
        Ids ids = Ids.of(requested.toList().stream().filter(RowId::isStorable).distinct().toList());
        if (ids.size() == 0) return List.of();
        List<RowPartition.Part> parts =
                RowPartition.of(collection, ids).stream()
                        .flatMap(part -> ReadService.splitBySize(part, ids))
                        .toList();
        List<List<WholeRow>> responses =
                groups.allOrThrow(
                        parts,
                        part ->
                                read(
                                        part.group(),
                                        new WholeRowRequest.ById(ids.pick(part.rows()))));
        var found = new HashMap<RowId, WholeRow>();
        responses.forEach(rows -> rows.forEach(row -> found.put(row.id(), row)));
        var result = new ArrayList<WholeRow>(found.size());
        for (int i = 0; i < ids.size(); i++) {
            WholeRow row = found.get(ids.get(i));
            if (row != null) result.add(row);
        }
        return result;
    }

    private List<WholeRow> scan(WholeRowRequest.Scan scan) {
        List<ShardGroupId> targets = collection.table().groups();
        var merge = new ScanMerge(scan, targets.size());
        for (List<ScanMerge.Fetch> fetches = merge.nextFetches();
                !fetches.isEmpty();
                fetches = merge.nextFetches()) {
            List<List<WholeRow>> responses =
                    groups.allOrThrow(
                            fetches, fetch -> read(targets.get(fetch.group()), fetch.scan()));
            for (int i = 0; i < responses.size(); i++) merge.add(fetches.get(i), responses.get(i));
        }
        return merge.result();
    }

    private List<WholeRow> read(ShardGroupId group, WholeRowRequest.Selection selection) {
        Condition where = selection instanceof WholeRowRequest.Scan scan ? scan.where() : null;
        gate.requireForReads(Condition.formatLevel(FormatLevel.ROW_CHANGES, where), group);
        AttemptTimeouts timeouts =
                switch (selection) {
                    case WholeRowRequest.ById(Ids ids) when ids.size() <= ReadService.FEW_ROWS ->
                            ReadService.LOOKUP_TIMEOUTS;
                    case WholeRowRequest.Scan scan when scan.where() != null ->
                            ReadService.FILTERED_TIMEOUTS;
                    default -> ReadService.SCAN_TIMEOUTS;
                };
        WholeRowRequest part = request.withSelection(selection);
        RequestMemory memory = call.memory();
        // Hold the memory, because in-flight reads can outlive an abandoned request.
        return memory.whileRetained(() ->
                groups.read(
                        group,
                        selection instanceof WholeRowRequest.ById(Ids ids)
                                ? ReadKind.lookup(ids.size())
                                : ReadKind.BULK,
                        timeouts,
                        call.reading(),
                        call.deadline(),
                        (node, fence, attempt) ->
                                node.pages()
                                        .readWholeRows(
                                                fence, collection.id(), part, memory, attempt)));
    }
}
