package io.lynse.engine;

import io.lynse.engine.catalog.Catalog;
import io.lynse.engine.checksum.RowSums;
import io.lynse.engine.collection.Collection;
import io.lynse.engine.memtable.View;
import io.lynse.error.LynseException;
import io.lynse.model.CollectionId;
import io.lynse.model.CollectionInfo;
import io.lynse.model.Lsn;
import io.lynse.storage.dataset.RowSum;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.lucene.index.CorruptIndexException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sums up all rows as they are at one LSN, while others are applied: the views of that moment are taken between two entries, and added up on
 * a thread of its own. Who applies many entries at once (a replay, a member that catches up) sums up the last of these states alone.
 */
final class Summing implements AutoCloseable {

    private record Taken(Lsn lsn, Map<Collection, View> views) implements AutoCloseable {
        @Override
        public void close() {
            views.forEach((collection, view) -> release(view));
        }
    }

    private static final Logger log = LoggerFactory.getLogger(Summing.class);

    private final OpenCollections collections;
    private final RowSums sums = new RowSums();
    private final AtomicReference<@Nullable Taken> next = new AtomicReference<>();
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().priority(Thread.MIN_PRIORITY).name("lynse-sums").factory());
    private volatile @Nullable SumListener listener;

    Summing(OpenCollections collections) {
        this.collections = collections;
    }

    /** Until somebody listens nothing is summed up. */
    void tell(SumListener member) {
        listener = member;
    }

    /** On the applying thread, between two entries. A collection that answers nothing has no sum, and so the state has none. */
    void take(Lsn lsn, Catalog catalog) {
        if (listener == null) return;
        var taken = new Taken(lsn, new LinkedHashMap<>());
        try {
            for (CollectionInfo info : catalog.collections()) {
                Collection collection = collections.toRead(info.id());
                taken.views.put(collection, collection.view());
            }
        } catch (LynseException answersNothing) {
            taken.close();
            return;
        }
        Taken overtaken = next.getAndSet(taken);
        if (overtaken != null) overtaken.close(); // the thread is to come for it, and finds the later one
        else thread.execute(this::sumUp);
    }

    private void sumUp() {
        SumListener told = listener;
        try (Taken taken = next.getAndSet(null)) {
            if (taken == null || told == null) return;
            var byCollection = new LinkedHashMap<CollectionId, RowSum>();
            for (var each : taken.views.entrySet()) {
                RowSum sum = sum(each.getKey(), each.getValue());
                if (sum == null) return;
                byCollection.put(each.getKey().id(), sum);
            }
            told.summed(taken.lsn, StateSum.of(byCollection));
        }
    }

    private @Nullable RowSum sum(Collection collection, View view) {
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
            log.atWarn().setCause(failure).log("files of a view not released");
        }
    }

    /** Takes nothing more. A sum under way keeps what it uses until it ends, and is told to nobody. */
    @Override
    public void close() {
        listener = null;
        thread.shutdown();
    }
}
