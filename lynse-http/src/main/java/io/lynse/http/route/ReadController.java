package io.lynse.http.route;

import io.lynse.http.backend.ReadOperations;
import io.lynse.http.codec.BinaryResponse;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.codec.JsonOut;
import io.lynse.http.codec.QueryParameters;
import io.lynse.memory.RequestMemory;
import io.lynse.model.CollectionName;
import io.lynse.model.Condition;
import io.lynse.model.Deadline;
import io.lynse.model.Ids;
import io.lynse.model.ReadContext;
import io.lynse.model.RowId;
import io.lynse.model.RowSelection;
import io.lynse.model.Rows;
import io.lynse.model.field.Fields;

import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The routes that read stored rows, including rows with a tombstone. */
@Controller
final class ReadController {

    private static final int N_DEFAULT = 5;
    private static final RowSelection ALL = new RowSelection.Head(Integer.MAX_VALUE);

    private final RouteContext context;
    private final ReadOperations reads;

    ReadController(RouteContext context, ReadOperations reads) {
        this.context = context;
        this.reads = reads;
    }

    @PostMapping("/query")
    Envelope query(
            JsonObject body, RequestMemory memory, ReadContext readContext, Deadline deadline) {
        CollectionName name = body.collection();
        boolean idsOnly = body.flag("return_ids_only", false);
        Rows rows = readRows(name, selection(body), false, !idsOnly, memory, readContext, deadline);
        return Envelope.of(name)
                .with(
                        "result",
                        idsOnly ? rows.ids() : (JsonOut.Part) out -> writeRecords(rows, out));
    }

    @PostMapping("/query_vectors")
    Envelope queryVectors(
            JsonObject body, RequestMemory memory, ReadContext readContext, Deadline deadline) {
        CollectionName name = body.collection();
        Rows rows = readRows(name, selection(body), true, true, memory, readContext, deadline);
        return Envelope.of(name).with("result", triple(rows));
    }

    private RowSelection selection(JsonObject body) {
        Condition where = SearchRequest.condition(body.textOrNull("where"));
        if (where != null) return new RowSelection.Where(where);
        Ids ids = body.idsOrNull("filter_ids");
        if (ids == null) return ALL;
        context.limits().batch("filter_ids", ids.size());
        return new RowSelection.ById(ids);
    }

    /**
     * Writes each row's fields, with the row id under {@code id}. The id replaces any field of that
     * name.
     */
    private static void writeRecords(Rows rows, JsonOut out) {
        out.raw("[");
        for (int row = 0; row < rows.size(); row++) {
            if (row > 0) out.raw(",");
            Fields fields = rows.fields().get(row);
            Map<String, @Nullable Object> record =
                    fields == null ? new LinkedHashMap<>() : fields.toMap();
            record.put("id", rows.ids().get(row));
            out.object(record);
        }
        out.raw("]");
    }

    /** Returns the vectors, ids and fields as three lists of equal length. */
    private static List<Object> triple(Rows rows) {
        return List.of(
                rows.vectors(),
                rows.ids(),
                (JsonOut.Part) out -> out.fields(rows.fields(), rows.size()));
    }

    @PostMapping("/read_by_only_id")
    Envelope readById(
            JsonObject body, RequestMemory memory, ReadContext readContext, Deadline deadline) {
        CollectionName name = body.collection();
        body.require("id");
        var selection = new RowSelection.ById(requestedIds(body));
        Rows rows = readRows(name, selection, true, true, memory, readContext, deadline);
        return Envelope.of(name).with("item", triple(rows));
    }

    /** Parses {@code id}, which is one id or a list of ids. */
    private Ids requestedIds(JsonObject body) {
        Object rawId = body.raw("id");
        if (rawId instanceof List<?>) {
            Ids ids = body.ids("id");
            context.limits().batch("ids", ids.size());
            return ids;
        }
        RowId id = JsonObject.id(rawId);
        if (id != null) return Ids.of(List.of(id));
        throw RouteContext.invalid(
                "id",
                rawId instanceof Number
                        ? "Invalid argument: id must be a non-negative integer or string"
                        : "Invalid argument: id must be a string/int ID or a list of string/int"
                                + " IDs");
    }

    @PostMapping("/head")
    Envelope head(
            JsonObject body, RequestMemory memory, ReadContext readContext, Deadline deadline) {
        CollectionName name = body.collection();
        var selection =
                new RowSelection.Head(
                        context.limits().topK("n", body.nonNegativeInt("n", N_DEFAULT)));
        Rows rows = readRows(name, selection, true, true, memory, readContext, deadline);
        return Envelope.of(name).with("head", triple(rows));
    }

    @PostMapping("/tail")
    Envelope tail(
            JsonObject body, RequestMemory memory, ReadContext readContext, Deadline deadline) {
        CollectionName name = body.collection();
        var selection =
                new RowSelection.Tail(
                        context.limits().topK("n", body.nonNegativeInt("n", N_DEFAULT)));
        Rows rows = readRows(name, selection, true, true, memory, readContext, deadline);
        return Envelope.of(name).with("tail", triple(rows));
    }

    @GetMapping("/head_binary")
    void headBinary(
            QueryParameters parameters,
            RequestMemory memory,
            ReadContext readContext,
            Deadline deadline,
            HttpServletResponse response)
            throws IOException {
        CollectionName name = parameters.collection();
        var selection =
                new RowSelection.Head(
                        context.limits().topK("n", parameters.nonNegativeInt("n", N_DEFAULT)));
        Rows rows = readRows(name, selection, true, true, memory, readContext, deadline);
        sendBinary(rows, memory, readContext, response);
    }

    @GetMapping("/tail_binary")
    void tailBinary(
            QueryParameters parameters,
            RequestMemory memory,
            ReadContext readContext,
            Deadline deadline,
            HttpServletResponse response)
            throws IOException {
        CollectionName name = parameters.collection();
        var selection =
                new RowSelection.Tail(
                        context.limits().topK("n", parameters.nonNegativeInt("n", N_DEFAULT)));
        Rows rows = readRows(name, selection, true, true, memory, readContext, deadline);
        sendBinary(rows, memory, readContext, response);
    }

    private static void sendBinary(
            Rows rows, RequestMemory memory, ReadContext readContext, HttpServletResponse response)
            throws IOException {
        ReadOptions.setUnconfirmedHeader(readContext, response);
        ResponseLimit.countHeap(
                memory, BinaryResponse.FIELD_COPIES * rows.fields().bytes().remaining());
        BinaryResponse.rows(
                        rows,
                        FastPathServlet.binaryOut(
                                response, 64 + rows.size() * rows.vectors().rowBytes()))
                .finish(response);
    }

    private Rows readRows(
            CollectionName name,
            RowSelection selection,
            boolean withVectors,
            boolean withFields,
            RequestMemory memory,
            ReadContext readContext,
            Deadline deadline) {
        return ResponseLimit.check(
                () ->
                        reads.read(
                                name,
                                selection,
                                withVectors,
                                withFields,
                                memory,
                                readContext,
                                deadline));
    }
}
