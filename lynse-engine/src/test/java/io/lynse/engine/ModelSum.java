package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.row.RowHash;
import io.lynse.engine.row.RowKey;
import io.lynse.model.CollectionId;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.dataset.RowSum;
import io.lynse.storage.dataset.StateSum;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.lucene.util.BytesRef;

/** Compares the row checksum of the reference model with the one that the engine reports for a checksum entry. */
final class ModelSum {

    private ModelSum() {}

    static void same(Engine engine, CollectionId id, NaiveCollection model) {
        var told = new CompletableFuture<StateSum>();
        ReplicatedLog log = engine.log();
        log.listenSums((lsn, sum) -> told.complete(sum));
        log.appendSum(log.lastLsn().next(), TestEngine.EPOCH);
        assertThat(told.orTimeout(60, TimeUnit.SECONDS).join().collections()).containsEntry(id, of(model));
    }

    private static RowSum of(NaiveCollection model) {
        long sum = 0;
        for (NaiveCollection.Row row : model.rows.values()) {
            long hash = RowHash.of(RowKey.of(row.id()), row.vector(), new BytesRef(row.fields().encoded()));
            sum += RowHash.ofState(hash, row.stamp().clock(), row.stamp().place(), row.deleted());
        }
        return new RowSum(model.rows.size(), sum);
    }
}
