package io.lynse.wire;

import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.row.Ids;
import io.lynse.model.row.WholeRow;
import io.lynse.wire.v1.IdScan;
import io.lynse.wire.v1.ReadWholeRowsRequest;
import io.lynse.wire.v1.WholeRowsReply;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Converts reads of whole rows to and from protobuf messages. */
public final class WholeRowWire {

    private static final int LENGTHS_BYTES = 3 * Integer.BYTES;

    private WholeRowWire() {}

    /** Returns a request without a fence. */
    public static ReadWholeRowsRequest.Builder request(
            CollectionId collection, WholeRowRequest read) {
        var out =
                ReadWholeRowsRequest.newBuilder()
                        .setCollectionId(collection.value())
                        .setWithFields(read.withFields())
                        .setWithVectors(read.withVectors())
                        .addAllMultivectors(read.multivectors());
        return switch (read.selection()) {
            case WholeRowRequest.ById(Ids ids) -> out.setIds(Wire.ids(ids));
            case WholeRowRequest.Scan scan -> out.setScan(scan(scan));
        };
    }

    /**
     * Decodes a request.
     *
     * @throws IllegalArgumentException if the selection is missing or has an invalid id
     */
    public static WholeRowRequest request(ReadWholeRowsRequest request) {
        WholeRowRequest.Selection selection =
                switch (request.getWhichCase()) {
                    case IDS -> new WholeRowRequest.ById(Wire.ids(request.getIds()));
                    case SCAN -> scan(request.getScan());
                    case WHICH_NOT_SET ->
                            throw new IllegalArgumentException("the request selects no rows");
                };
        return new WholeRowRequest(
                selection,
                request.getWithFields(),
                request.getWithVectors(),
                Set.copyOf(request.getMultivectorsList()));
    }

    /** Returns a reply whose rows are copied to a block of {@code memory}. */
    public static BulkMessage reply(List<WholeRow> rows, RequestMemory memory) {
        ByteBuffer out =
                memory.allocate(
                        rows.stream().mapToLong(row -> LENGTHS_BYTES + row.contentBytes()).sum());
        for (WholeRow row : rows) {
            byte[] fields = row.fields().encoded();
            out.putInt(fields.length).put(fields);
            float[] vector = row.vector();
            out.putInt(vector == null ? 0 : vector.length * Float.BYTES);
            if (vector != null) {
                out.asFloatBuffer().put(vector);
                out.position(out.position() + vector.length * Float.BYTES);
            }
            EncodedAttachments attachments = row.attachments();
            out.putInt(attachments.length());
            out.put(attachments.array(), attachments.offset(), attachments.length());
        }
        Ids ids = Ids.of(rows.stream().map(WholeRow::id).toList());
        return new BulkMessage(
                WholeRowsReply.newBuilder().setIds(Wire.ids(ids)).build(),
                List.of(new BulkMessage.Part(WholeRowsReply.ROWS_FIELD_NUMBER, out.flip())));
    }

    /**
     * Copies the rows of a reply to the heap.
     *
     * @param head the reply without its rows
     * @throws RuntimeException if the reply is malformed
     */
    public static List<WholeRow> rows(WholeRowsReply head, ByteBuffer encoded) {
        Ids ids = Wire.ids(head.getIds());
        ByteBuffer in = encoded.slice().order(ByteOrder.LITTLE_ENDIAN);
        var rows = new ArrayList<WholeRow>();
        for (int row = 0; row < ids.size(); row++) {
            Fields fields = Fields.checked(bytes(nextValue(in)));
            FloatBuffer components = nextValue(in).asFloatBuffer();
            var vector = new float[components.remaining()];
            components.get(vector);
            byte[] attachments = bytes(nextValue(in));
            rows.add(
                    new WholeRow(
                            ids.get(row),
                            fields,
                            vector.length == 0 ? null : vector,
                            EncodedAttachments.trusted(attachments, 0, attachments.length)));
        }
        if (in.hasRemaining()) throw new IllegalArgumentException("a reply has more rows than ids");
        return rows;
    }

    private static IdScan scan(WholeRowRequest.Scan scan) {
        var out = IdScan.newBuilder().setLimit(scan.limit());
        if (scan.from() != null) out.setFrom(Wire.id(scan.from()));
        if (scan.where() != null) out.setWhere(scan.where().text());
        return out.build();
    }

    private static WholeRowRequest.Scan scan(IdScan scan) {
        return new WholeRowRequest.Scan(
                scan.hasFrom() ? Wire.id(scan.getFrom()) : null,
                scan.hasWhere() ? new Condition(scan.getWhere()) : null,
                scan.getLimit());
    }

    private static ByteBuffer nextValue(ByteBuffer in) {
        int length = in.getInt();
        ByteBuffer value = in.slice(in.position(), length).order(ByteOrder.LITTLE_ENDIAN);
        in.position(in.position() + length);
        return value;
    }

    private static byte[] bytes(ByteBuffer value) {
        var bytes = new byte[value.remaining()];
        value.get(bytes);
        return bytes;
    }
}
