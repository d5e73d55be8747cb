package io.lynse.engine.read;

import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.row.RowKey;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.RowFinder;
import io.lynse.engine.view.ViewPart;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.field.Fields;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.WholeRow;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/** Copies live rows from one view. Call it on a compute thread, with the view retained. */
public final class WholeRowReader {

    private final WholeRowRequest request;
    private final RequestMemory memory;
    private final PartRows[] parts;
    private final RowPacer pacer = new RowPacer();

    private final List<WholeRow> result = new ArrayList<>();

    private WholeRowReader(ReadView view, WholeRowRequest request, RequestMemory memory) {
        this.request = request;
        this.memory = memory;
        this.parts = view.parts().stream().map(ViewPart::rows).toArray(PartRows[]::new);
    }

    /**
     * Reads the selected rows, and charges them to {@code memory}.
     *
     * @param matching the rows that match the filter of a scan
     */
    public static List<WholeRow> read(
            FilteredRows matching, WholeRowRequest request, RequestMemory memory)
            throws IOException {
        var reader = new WholeRowReader(matching.view(), request, memory);
        switch (request.selection()) {
            case WholeRowRequest.ById(Ids ids) -> reader.addById(matching.view(), ids);
            case WholeRowRequest.Scan scan -> {
                for (var row :
                        IdOrder.select(matching, IdOrder.Range.of(scan), memory)
                                .rows()
                                .entrySet()) {
                    reader.add(
                            RowKey.id(row.getKey()), row.getValue().part(), row.getValue().row());
                }
            }
        }
        return reader.result;
    }

    private void addById(ReadView view, Ids ids) throws IOException {
        var finder = new RowFinder(view);
        List<ViewPart> viewParts = view.parts();
        var added = new HashSet<RowId>();
        for (int i = 0; i < ids.size(); i++) {
            pacer.visit();
            RowId id = ids.get(i);
            if (finder.find(id)
                    && viewParts.get(finder.part()).isLive(finder.row())
                    && added.add(id)) {
                add(id, finder.part(), finder.row());
            }
        }
    }

    private void add(RowId id, int part, int row) throws IOException {
        PartRows rows = parts[part];
        Fields fields = request.withFields() ? Fields.trusted(rows.fields(row)) : Fields.EMPTY;
        float[] vector = null;
        EncodedAttachments attachments = EncodedAttachments.NONE;
        if (request.withVectors()) {
            // The verification also covers the attachments of a row without a main vector.
            vector = rows.verifiedVector(row).clone();
            attachments = rows.copyAttachments(row, request.multivectors()::contains);
        }
        var whole = new WholeRow(id, fields, attachments.lacksMain() ? null : vector, attachments);
        memory.countHeap(whole.heapBytes());
        result.add(whole);
        pacer.read(whole.heapBytes());
    }
}
