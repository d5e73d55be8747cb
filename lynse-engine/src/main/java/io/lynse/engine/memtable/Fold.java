package io.lynse.engine.memtable;

import io.lynse.engine.row.RowDocument;
import java.io.IOException;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.util.BytesRef;

/** Writes a memtable to Lucene in bulk. Each id has one slot, so a row is written once however often it changed, and slot order does not matter. New rows are plain additions. Only ids that already exist in Lucene incur a deletion. */
public final class Fold {

    private Fold() {}

    /** Writes all rows. After a failure, some rows may have been written, so the writer must not be used again. */
    public static void into(IndexWriter writer, RecentSnapshot recent, RowDocument document) throws IOException {
        for (int slot = 0; slot < recent.slots(); slot++) {
            BytesRef key = recent.isText(slot) ? recent.key(slot) : document.key(recent.intId(slot));
            int version = recent.current(slot);
            if (recent.leavesRow(version)) {
                // updateNumericDocValue would reject a field that no document has yet.
                writer.updateDocValues(
                        RowDocument.term(key), new NumericDocValuesField(RowDocument.DELETED, recent.isDeleted(version) ? 1 : 0));
            } else if (recent.isBelow(slot)) {
                writer.updateDocument(RowDocument.term(key), document(recent, slot, version, key, document));
            } else {
                writer.addDocument(document(recent, slot, version, key, document));
            }
        }
    }

    private static Iterable<? extends IndexableField> document(
            RecentSnapshot recent, int slot, int version, BytesRef key, RowDocument document) {
        recent.copyVector(version, document.vector());
        return document.of(key, recent.fields(version), recent.clock(slot), recent.place(slot), recent.isDeleted(version));
    }
}
