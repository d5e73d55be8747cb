package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.row.RowHash;
import io.lynse.engine.row.RowKey;
import io.lynse.model.collection.CollectionId;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.dataset.RowChecksum;
import io.lynse.storage.dataset.StateChecksum;

import org.apache.lucene.util.BytesRef;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Compares the row checksum of the reference model with the one that the engine reports for a
 * checksum entry.
 */
public final class ModelChecksum {

    private ModelChecksum() {}

    public static void assertMatches(Engine engine, CollectionId id, NaiveCollection model) {
        assertThat(reportedBy(engine).collections()).containsEntry(id, of(model));
    }

    public static StateChecksum reportedBy(Engine engine) {
        var reported = new CompletableFuture<StateChecksum>();
        ReplicatedLog log = engine.log();
        log.setChecksumListener((lsn, sum) -> reported.complete(sum));
        log.appendChecksumEntry(log.lastLsn().next(), TestEngine.EPOCH);
        return reported.orTimeout(60, TimeUnit.SECONDS).join();
    }

    private static RowChecksum of(NaiveCollection model) {
        long sum = 0;
        for (NaiveCollection.Row row : model.rows.values()) {
            long hash =
                    RowHash.of(
                            RowKey.of(row.id()),
                            row.vector(),
                            new BytesRef(row.fields().encoded()));
            hash = RowHash.withAttachments(hash, AttachmentAssertions.encoded(model, row.id()));
            sum +=
                    RowHash.ofState(
                            hash, row.stamp().clock(), row.stamp().position(), row.deleted());
        }
        return new RowChecksum(model.rows.size(), sum);
    }
}
