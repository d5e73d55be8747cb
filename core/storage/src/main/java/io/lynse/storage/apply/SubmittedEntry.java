package io.lynse.storage.apply;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.DecodedEntry;

import java.util.concurrent.CompletableFuture;

/**
 * A locally submitted entry that has been appended to the log.
 *
 * @param bytes the queue capacity reserved for the entry
 * @param result completes when the entry is applied
 */
record SubmittedEntry(
        Lsn lsn, DecodedEntry decoded, long bytes, CompletableFuture<ApplyResult> result) {}
