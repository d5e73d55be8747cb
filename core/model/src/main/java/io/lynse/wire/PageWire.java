package io.lynse.wire;

import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.filter.Condition;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowCursor;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.Rows;
import io.lynse.wire.v1.PagePosition;
import io.lynse.wire.v1.ReadPageRequest;
import io.lynse.wire.v1.RowSet;
import io.lynse.wire.v1.RowsReply;

import java.util.List;

/** Converts row sets and pages to and from protobuf messages. */
public final class PageWire {

    private PageWire() {}

    public static RowSet scope(RowScope scope) {
        var out =
                RowSet.newBuilder()
                        .setWriteCheck(scope.isWriteCheck())
                        .setTombstones(
                                switch (scope.tombstones()) {
                                    case INCLUDE -> RowSet.Tombstones.INCLUDE;
                                    case EXCLUDE -> RowSet.Tombstones.EXCLUDE;
                                    case ONLY -> RowSet.Tombstones.ONLY;
                                });
        if (scope.where() != null) out.setWhere(scope.where().text());
        return out.build();
    }

    /**
     * Decodes a row set.
     *
     * @throws IllegalArgumentException if the tombstone rule is unknown
     */
    public static RowScope scope(RowSet rows) {
        return new RowScope(
                rows.hasWhere() ? new Condition(rows.getWhere()) : null,
                switch (rows.getTombstones()) {
                    case INCLUDE -> RowScope.Tombstones.INCLUDE;
                    case EXCLUDE -> RowScope.Tombstones.EXCLUDE;
                    case ONLY -> RowScope.Tombstones.ONLY;
                    case UNRECOGNIZED ->
                            throw new IllegalArgumentException(
                                    "unknown tombstone rule " + rows.getTombstonesValue());
                },
                rows.getWriteCheck());
    }

    /** Returns a request without a fence. */
    public static ReadPageRequest.Builder request(CollectionId collection, PageRequest page) {
        var out =
                ReadPageRequest.newBuilder()
                        .setCollectionId(collection.value())
                        .setRows(scope(page.scope()))
                        .setLimit(page.limit())
                        .setWithVectors(page.withVectors())
                        .setWithFields(page.withFields())
                        .setWithAttachments(page.withAttachments());
        RowCursor after = page.after();
        if (after != null) {
            out.setAfter(
                    PagePosition.newBuilder()
                            .setStampClock(after.stamp().clock())
                            .setStampPlace(after.stamp().position())
                            .setId(Wire.id(after.id())));
        }
        return out;
    }

    /**
     * Decodes a request.
     *
     * @throws IllegalArgumentException if the row set, the position or the limit is invalid
     */
    public static PageRequest request(ReadPageRequest request) {
        return new PageRequest(
                scope(request.getRows()),
                request.hasAfter() ? cursor(request.getAfter()) : null,
                request.getLimit(),
                request.getWithVectors(),
                request.getWithFields(),
                request.getWithAttachments());
    }

    private static RowCursor cursor(PagePosition position) {
        return new RowCursor(
                new OrderStamp(position.getStampClock(), position.getStampPlace()),
                Wire.id(position.getId()));
    }

    /** Returns a reply that refers to the page's vectors and fields, and copies its attachments. */
    public static BulkMessage reply(RowPage page) {
        var additions = RowsReply.newBuilder().setHasMore(page.hasMore());
        page.attachments()
                .forEach(row -> additions.addAttachments(AttachedVectorWire.attachments(row)));
        return Wire.rowsReply(page.rows()).mergedWith(additions.build());
    }

    /**
     * Decodes a reply.
     *
     * @throws IllegalArgumentException if the parts of the reply are inconsistent
     */
    public static RowPage page(Wire.ParsedRowsReply reply) {
        Rows rows = Wire.rows(reply);
        List<RowAttachments> attachments =
                reply.head().getAttachmentsList().stream()
                        .map(AttachedVectorWire::attachments)
                        .toList();
        if (!attachments.isEmpty() && attachments.size() != rows.size()) {
            throw new IllegalArgumentException(
                    "a page has "
                            + rows.size()
                            + " rows, but attachments for "
                            + attachments.size());
        }
        return new RowPage(rows, attachments, reply.head().getHasMore());
    }
}
