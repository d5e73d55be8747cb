package io.lynse.engine.checksum;

import io.lynse.engine.collection.Collection;
import io.lynse.engine.collection.OpenCollections;
import io.lynse.engine.view.ReadView;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionId;
import io.lynse.storage.dataset.Dataset;
import io.lynse.storage.dataset.DatasetCatalog;
import io.lynse.storage.dataset.RowChecksum;
import io.lynse.storage.dataset.StateChecksum;
import io.lynse.storage.dataset.StoredCollection;

import org.apache.lucene.index.CorruptIndexException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * One view of every open collection and the checksum of every closed one, all at the same LSN, from
 * which a replica checksum is computed.
 */
public final class RetainedViews implements Dataset.ChecksumView {

    private static final Logger log = LoggerFactory.getLogger(RetainedViews.class);

    private final Map<Collection, ReadView> views = new LinkedHashMap<>();
    private final Map<CollectionId, RowChecksum> closed = new HashMap<>();
    private final RowChecksums sums;

    private RetainedViews(RowChecksums sums) {
        this.sums = sums;
    }

    /** Retains the views, on the apply thread. Returns null if a collection is unavailable. */
    public static @Nullable RetainedViews retain(
            DatasetCatalog catalog, OpenCollections collections, RowChecksums sums) {
        var retained = new RetainedViews(sums);
        try {
            for (StoredCollection stored : catalog.storedCollections()) {
                collections.peek(
                        stored.id(), retained::add, (_, sum) -> retained.add(stored.id(), sum));
            }
            return retained;
        } catch (LynseException unavailable) {
            retained.close();
            return null;
        }
    }

    private RetainedViews add(Collection open) {
        views.put(open, open.view());
        return this;
    }

    private RetainedViews add(CollectionId id, RowChecksum sum) {
        closed.put(id, sum);
        return this;
    }

    @Override
    public @Nullable StateChecksum compute() {
        var byCollection = new HashMap<>(closed);
        for (var each : views.entrySet()) {
            RowChecksum sum = checksum(each.getKey(), each.getValue());
            if (sum == null) return null;
            byCollection.put(each.getKey().id(), sum);
        }
        return StateChecksum.of(byCollection);
    }

    @Override
    public void close() {
        views.values().forEach(RetainedViews::release);
    }

    private @Nullable RowChecksum checksum(Collection collection, ReadView view) {
        try {
            return sums.compute(view);
        } catch (CorruptIndexException corruption) {
            collection.reportCorruption(corruption);
        } catch (IOException | RuntimeException | InternalError unreadable) {
            log.atWarn()
                    .addKeyValue("collection", collection.id())
                    .setCause(unreadable)
                    .log("failed to compute row checksum");
        }
        return null;
    }

    private static void release(ReadView view) {
        try {
            view.close();
        } catch (IOException failure) {
            log.atWarn().setCause(failure).log("failed to release the files of a read view");
        }
    }
}
