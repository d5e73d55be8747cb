package io.lynse.model.request;

import io.lynse.model.Checksums;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.change.ChangeStep;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.filter.Condition;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;

/**
 * Computes a digest of a write request's content: 64 bits of a SHA-256 hash, never 0. Two requests
 * with the same idempotency key are considered identical if their digests are equal.
 */
public final class RequestDigest {

    private final MessageDigest hash = Checksums.sha256();
    private final byte[] scratch = new byte[Long.BYTES];

    private RequestDigest() {}

    /**
     * Returns the digest of an add or upsert.
     *
     * @param batch the complete request, as the client sent it
     */
    public static long of(RowBatch batch) {
        Vectors vectors = batch.vectors();
        var digest = new RequestDigest().text(batch.kind().name()).text(vectors.encoding().text());
        digest.number(vectors.count())
                .number(vectors.dimension())
                .bytes(vectors.data().duplicate());
        return digest.ids(batch.ids()).bytes(batch.fields().bytes()).result();
    }

    /** Returns the digest of an add or upsert, without vectors that the server computed. */
    public static long of(RowBatch batch, IdempotencyKey key) {
        if (!key.embedded()) return of(batch);
        return new RequestDigest()
                .text("EMBEDDED")
                .text(batch.kind().name())
                .ids(batch.ids())
                .bytes(batch.fields().bytes())
                .result();
    }

    /** Returns the digest of a request that sets or removes tombstones. */
    public static long of(Ids ids, boolean deleted) {
        return new RequestDigest().text(deleted ? "DELETE" : "RESTORE").ids(ids).result();
    }

    /** Returns the digest of a request that attaches sparse or named vectors. */
    public static long of(AttachmentBatch batch) {
        var digest = new RequestDigest();
        switch (batch) {
            case AttachmentBatch.Sparse(_, List<SparseVector> vectors) -> {
                digest.text("SPARSE").number(vectors.size());
                vectors.forEach(digest::sparse);
            }
            case AttachmentBatch.Named(_, String field, Vectors vectors) ->
                    digest.text("NAMED")
                            .text(field)
                            .text(vectors.encoding().text())
                            .number(vectors.dimension())
                            .bytes(vectors.data().duplicate());
        }
        return digest.ids(batch.ids()).result();
    }

    /** Returns the digest of a request that replaces or updates rows. */
    public static long of(RowChange change, IdempotencyKey key) {
        var digest = new RequestDigest();
        switch (change) {
            case RowChange.Replace replace -> {
                digest.text("REPLACE")
                        .text(replace.presence().name())
                        .number(of(replace.rows(), key));
                digest.vectorChanges(replace.attachments(), key);
            }
            case RowChange.Patch patch -> {
                digest.text("PATCH").ids(patch.ids()).number(patch.fields().size());
                patch.fields().forEach(each -> digest.bytes(ByteBuffer.wrap(each.encode())));
                digest.vectorChanges(patch.vectors(), key);
            }
            case RowChange.Sequence sequence -> {
                digest.text("SEQUENCE").ids(sequence.ids());
                for (ChangeStep step : sequence.steps()) {
                    digest.text(step.kind().name()).number(step.fields().size());
                    step.fields().forEach(each -> digest.bytes(ByteBuffer.wrap(each.encode())));
                }
                digest.vectorChanges(sequence.vectors(), key);
            }
        }
        Condition where = change.where();
        return (where == null ? digest.number(-1) : digest.text(where.text())).result();
    }

    /**
     * Returns the digest of a part of a request.
     *
     * @param rows the positions of the part's rows in the request
     */
    public static long ofPart(long request, int[] rows) {
        var digest = new RequestDigest().number(request);
        for (int row : rows) digest.number(row);
        return digest.result();
    }

    /**
     * Hashes every id regardless of representation, so that a range and the equivalent list have
     * the same digest.
     */
    private RequestDigest ids(@Nullable Ids ids) {
        if (ids == null) return number(-1);
        number(ids.size());
        for (int row = 0; row < ids.size(); row++) {
            if (ids.allInts()) {
                number(ids.intAt(row));
                continue;
            }
            switch (ids.get(row)) {
                case RowId.IntId(long value) -> number(value);
                case RowId.TextId(String value) -> number(-1).text(value);
            }
        }
        return this;
    }

    private void vectorChanges(List<VectorChanges> rows, IdempotencyKey key) {
        number(rows.size());
        for (VectorChanges row : rows) {
            dense(key.embedded() ? null : row.main());
            number(row.set().size());
            row.set().forEach(named -> text(named.field()).dense(named.vector()));
            number(row.remove().size());
            row.remove().forEach(this::text);
            if (row.sparse() == null) {
                number(-1);
            } else {
                sparse(row.sparse());
            }
            number(row.removeMain() ? 1 : 0).number(row.setSparse().size());
            row.setSparse().forEach((name, vector) -> text(name).sparse(vector));
            number(row.removeSparse().size());
            row.removeSparse().forEach(this::text);
        }
    }

    private void dense(@Nullable Vectors vector) {
        if (vector == null) {
            number(-1);
        } else {
            text(vector.encoding().text()).bytes(vector.data().duplicate());
        }
    }

    private void sparse(SparseVector vector) {
        number(vector.size());
        for (int i = 0; i < vector.size(); i++) {
            number(
                    vector.index(i) << Integer.SIZE
                            | Integer.toUnsignedLong(Float.floatToIntBits(vector.value(i))));
        }
    }

    private RequestDigest text(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        number(utf8.length);
        hash.update(utf8);
        return this;
    }

    private RequestDigest bytes(ByteBuffer bytes) {
        number(bytes.remaining());
        hash.update(bytes);
        return this;
    }

    private RequestDigest number(long number) {
        ByteBuffer.wrap(scratch).putLong(number);
        hash.update(scratch);
        return this;
    }

    private long result() {
        long digest = ByteBuffer.wrap(hash.digest()).getLong();
        return digest == 0 ? 1 : digest; // 0 means that the request has no key
    }
}
