package io.lynse.engine.checksum;

import io.lynse.engine.catalog.Catalog;
import io.lynse.engine.collection.Collection;
import io.lynse.engine.collection.OpenCollections;
import io.lynse.engine.memtable.View;
import io.lynse.error.LynseException;
import io.lynse.model.CollectionId;
import io.lynse.model.CollectionInfo;
import io.lynse.storage.dataset.Dataset;
import io.lynse.storage.dataset.RowSum;
import io.lynse.storage.dataset.StateSum;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.lucene.index.CorruptIndexException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One view of every collection, all at the same LSN, from which a replica checksum is computed. */
public final class RetainedViews implements Dataset.ChecksumView {

    private static final Logger log = LoggerFactory.getLogger(RetainedViews.class);

    private final Map<Collection, View> views = new LinkedHashMap<>();
    private final RowSums sums;

    private RetainedViews(RowSums sums) {
        this.sums = sums;
    }

    /** Retains the views, on the apply thread. Returns null if a collection is unavailable. */
    public static @Nullable RetainedViews retain(Catalog catalog, OpenCollections collections, RowSums sums) {
        var retained = new RetainedViews(sums);
        try {
            for (CollectionInfo info : catalog.collections()) {
                Collection collection = collections.toRead(info.id());
                retained.views.put(collection, collection.view());
            }
            return retained;
        } catch (LynseException unavailable) {
            retained.close();
            return null;
        }
    }

    @Override
    public @Nullable StateSum compute() {
        var byCollection = new LinkedHashMap<CollectionId, RowSum>();
        for (var each : views.entrySet()) {
            RowSum sum = checksum(each.getKey(), each.getValue());
            if (sum == null) return null;
            byCollection.put(each.getKey().id(), sum);
        }
        return StateSum.of(byCollection);
    }

    @Override
    public void close() {
        views.values().forEach(RetainedViews::release);
    }

    private @Nullable RowSum checksum(Collection collection, View view) {
        try {
            return sums.of(view);
        } catch (CorruptIndexException damage) {
            collection.damaged(damage);
        } catch (IOException | RuntimeException unreadable) {
            log.atWarn().addKeyValue("collection", collection.id()).setCause(unreadable).log("rows not summed up");
        }
        return null;
    }

    private static void release(View view) {
        try {
            view.close();
        } catch (IOException failure) {
            log.atWarn().setCause(failure).log("failed to release the files of a read view");
        }
    }
}
