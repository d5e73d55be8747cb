package io.lynse.engine.collection;

import io.lynse.engine.catalog.CollectionRecord;
import io.lynse.model.Checksums;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.storage.dataset.RowChecksum;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.TreeMap;

/**
 * What a replica knows about a closed collection. A summary describes a commit that has every
 * applied entry and no unfinished erasure.
 *
 * @param committedLsn the LSN that the commit records
 * @param hasLargeSegment whether a declared index needs a file
 * @param definitionHash identifies the indexes that the catalog requested
 * @param declarationHash identifies the declared indexes, which a member receives only after its
 *     start
 */
record CollectionSummary(
        CommitFiles files,
        Lsn committedLsn,
        RowChecksum checksum,
        CollectionStatus status,
        boolean hasLargeSegment,
        long definitionHash,
        long declarationHash) {

    CollectionSummary withStatus(CollectionStatus changed) {
        return new CollectionSummary(
                files,
                committedLsn,
                checksum,
                changed,
                hasLargeSegment,
                definitionHash,
                declarationHash);
    }

    /** Returns a hash that is equal in every process. */
    static long hashOf(CollectionRecord record) {
        MessageDigest digest = Checksums.sha256();
        add(digest, record.info().indexMode(), record.indexParameters());
        for (VectorField field : record.vectorFields()) {
            add(digest, field.name());
            add(digest, field.indexMode(), field.parameters());
        }
        return finish(digest, record.properties());
    }

    static long hashOf(CollectionProperties properties) {
        return finish(Checksums.sha256(), properties);
    }

    private static long finish(MessageDigest digest, CollectionProperties properties) {
        properties
                .values()
                .forEach((key, value) -> {
                    add(digest, key);
                    add(digest, value);
                });
        return ByteBuffer.wrap(digest.digest()).getLong();
    }

    private static void add(
            MessageDigest digest, @Nullable IndexMode mode, IndexParameters parameters) {
        add(digest, mode == null ? "" : mode.text());
        add(digest, new TreeMap<>(parameters.values()).toString());
    }

    private static void add(MessageDigest digest, String text) {
        digest.update(text.getBytes(StandardCharsets.UTF_8));
        digest.update((byte) 0);
    }
}
