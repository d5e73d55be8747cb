package io.lynse.shard.grpc;

import io.grpc.MethodDescriptor;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowSource;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.Rows;
import io.lynse.model.row.WholeRow;
import io.lynse.wire.v1.ReadFence;
import io.lynse.wire.v1.ShardGrpc;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Serves the reads of rows for the coordinator of this process, without encoding them.
 *
 * <p>The stored fields are validated here, while the caller can still try another member.
 *
 * @param confirm checks the read's fence, and waits until the member may serve it
 */
record LocalRows(RowSource engine, Consumer<Deadline> confirm, ReadFence fence, SmallReads reads)
        implements RowSource {
    @Override
    public Rows read(
            CollectionId id,
            RowSelection selection,
            boolean withVectors,
            boolean withFields,
            RequestMemory memory,
            Deadline deadline) {
        return call(
                ShardGrpc.getReadRowsMethod(),
                memory,
                deadline,
                own -> {
                    Rows rows = engine.read(id, selection, withVectors, withFields, memory, own);
                    validate(rows);
                    return rows;
                });
    }

    @Override
    public RowPage readPage(
            CollectionId id, PageRequest request, RequestMemory memory, Deadline deadline) {
        return call(
                ShardGrpc.getReadPageMethod(),
                memory,
                deadline,
                own -> {
                    RowPage page = engine.readPage(id, request, memory, own);
                    validate(page.rows());
                    return page;
                });
    }

    @Override
    public List<WholeRow> readWholeRows(
            CollectionId id, WholeRowRequest request, RequestMemory memory, Deadline deadline) {
        return call(
                ShardGrpc.getReadWholeRowsMethod(),
                memory,
                deadline,
                own -> {
                    List<WholeRow> rows = engine.readWholeRows(id, request, memory, own);
                    for (WholeRow row : rows) Fields.checked(row.fields().encoded());
                    return rows;
                });
    }

    private static void validate(Rows rows) {
        FieldBlock.checked(rows.fields().bytes(), rows.size());
    }

    private <T> T call(
            MethodDescriptor<?, ?> method,
            RequestMemory memory,
            Deadline deadline,
            Function<Deadline, T> read) {
        Function<Deadline, T> handler =
                own -> {
                    confirm.accept(own);
                    return read.apply(own);
                };
        // The handler writes into the caller's memory, and can outlive the request.
        memory.retain();
        return reads.call(method, fence, deadline, memory::release, handler);
    }
}
