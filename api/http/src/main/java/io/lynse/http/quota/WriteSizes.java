package io.lynse.http.quota;

import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.change.ChangeStep;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.field.Fields;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Estimates the bytes that a write adds. The result is 0 if the write only removes data. */
public final class WriteSizes {
    /** The order stamp, the checksum and an integer id. */
    private static final int ROW_BYTES = 32;

    private WriteSizes() {}

    public static long of(RowBatch batch) {
        return of(batch.vectors())
                + batch.fields().bytes().remaining()
                + (long) batch.count() * ROW_BYTES
                + textBytes(batch.ids());
    }

    public static long of(RowChange change) {
        return switch (change) {
            case RowChange.Replace replace -> of(replace.rows()) + ofVectors(replace.attachments());
            case RowChange.Patch patch ->
                    patch.ids().size() * ofFields(patch.fields()) + ofVectors(patch.vectors());
            case RowChange.Sequence sequence ->
                    sequence.steps().stream().mapToLong(WriteSizes::of).sum()
                            + ofVectors(sequence.vectors());
        };
    }

    public static long of(AttachmentBatch batch) {
        return switch (batch) {
            case AttachmentBatch.Named named -> of(named.vectors());
            case AttachmentBatch.Sparse sparse ->
                    sparse.vectors().stream()
                            .filter(vector -> vector.size() > 0)
                            .mapToLong(EncodedAttachments::sparseBytes)
                            .sum();
        };
    }

    private static long of(ChangeStep step) {
        return (step.kind().writesCompleteRow() ? ROW_BYTES : 0) + ofFields(step.fields());
    }

    private static long of(@Nullable Vectors vectors) {
        return vectors == null ? 0 : (long) vectors.count() * vectors.rowBytes();
    }

    private static long ofFields(List<FieldChange> changes) {
        long bytes = 0;
        for (FieldChange change : changes) {
            Fields values =
                    switch (change) {
                        case FieldChange.Set set -> set.values();
                        case FieldChange.Overwrite overwrite -> overwrite.values();
                        case FieldChange.Remove _ -> Fields.EMPTY;
                    };
            if (!values.isEmpty()) bytes += values.encoded().length;
        }
        return bytes;
    }

    private static long ofVectors(List<VectorChanges> changes) {
        long bytes = 0;
        for (VectorChanges each : changes) {
            bytes += of(each.main()) + each.addedBytes();
            // The markers of removed vectors are smaller than the vectors.
            if (each.removeMain()) bytes -= EncodedAttachments.markerBytes();
            if (each.sparse() instanceof SparseVector sparse && sparse.size() == 0)
                bytes -= EncodedAttachments.sparseBytes(sparse);
        }
        return bytes;
    }

    private static long textBytes(@Nullable Ids ids) {
        if (ids == null || ids.allInts()) return 0;
        long bytes = 0;
        for (int row = 0; row < ids.size(); row++) {
            if (ids.get(row) instanceof RowId.TextId(String text)) bytes += text.length();
        }
        return bytes;
    }
}
