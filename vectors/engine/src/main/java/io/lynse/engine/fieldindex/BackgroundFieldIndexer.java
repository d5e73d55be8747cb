package io.lynse.engine.fieldindex;

import io.lynse.engine.cache.SegmentIndexCache;
import io.lynse.engine.memtable.PartRows;
import io.lynse.engine.memtable.ReadView;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.model.CollectionId;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.field.Fields;
import io.lynse.storage.resource.TaskGroup;

import org.apache.lucene.index.IndexReader.CacheHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Requests field indexes for the segments of each collection that had no write between two checks.
 * A bulk load therefore does not pay for indexes of segments that will soon be merged. The requests
 * also wait while the read load is high: a filter builds the indexes that it needs, and the others
 * may never be used.
 */
public final class BackgroundFieldIndexer implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(BackgroundFieldIndexer.class);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final int SAMPLE_ROWS = 256;

    /** A filter indexes a smaller segment on demand in a fraction of a millisecond. */
    private static final int SEGMENT_ROWS_MIN = 256;

    /** Leaves room in the cache's queue. The remaining segments wait for the next check. */
    private static final int PENDING_MAX = 512;

    /**
     * @param requested the cache keys of the segment readers whose indexes have been requested
     */
    private record Progress(Lsn lsn, Set<Object> requested) {}

    private final Supplier<List<CollectionId>> collections;
    private final Function<CollectionId, ReadView> views;
    private final SegmentIndexCache indexes;
    private final BooleanSupplier isReadLoadHigh;
    private final TaskGroup tasks;
    private Map<CollectionId, Progress> progress = Map.of(); // Only one check runs at a time.

    /**
     * @param views returns a retained view, or throws if the collection is unavailable
     * @param tasks is closed together with this
     */
    public BackgroundFieldIndexer(
            Supplier<List<CollectionId>> collections,
            Function<CollectionId, ReadView> views,
            SegmentIndexCache indexes,
            BooleanSupplier isReadLoadHigh,
            TaskGroup tasks) {
        this.collections = collections;
        this.views = views;
        this.indexes = indexes;
        this.isReadLoadHigh = isReadLoadHigh;
        this.tasks = tasks;
    }

    /** Starts the periodic checks. */
    public void start() {
        tasks.repeat(this::check, CHECK_INTERVAL);
    }

    /** Checks all collections once. */
    public void check() {
        boolean hasSpareCpu = !isReadLoadHigh.getAsBoolean();
        var current = new HashMap<CollectionId, Progress>();
        for (CollectionId id : collections.get()) {
            try (ReadView view = views.apply(id)) {
                Progress previous = progress.get(id);
                boolean idle = hasSpareCpu && previous != null && previous.lsn.equals(view.lsn());
                Set<Object> requested = previous == null ? Set.of() : previous.requested;
                current.put(
                        id, new Progress(view.lsn(), idle ? request(view, requested) : requested));
            } catch (IOException | RuntimeException failure) {
                // Reads and the scrubber report an unavailable or corrupt collection.
                log.atDebug()
                        .addKeyValue("collection", id)
                        .setCause(failure)
                        .log("skipped background indexing");
            }
        }
        progress = current;
    }

    @Override
    public void close() {
        tasks.closeAndWait();
    }

    private Set<Object> request(ReadView view, Set<Object> alreadyRequested) throws IOException {
        var requested = new HashSet<Object>();
        for (SegmentView segment : view.segments()) {
            // A queued build is dropped when its reader closes, so each reader needs a request.
            CacheHelper reader = segment.reader().getReaderCacheHelper();
            if (reader == null || segment.size() < SEGMENT_ROWS_MIN) continue;
            if (!alreadyRequested.contains(reader.getKey())) {
                if (indexes.pending() >= PENDING_MAX) continue;
                for (FieldPath path : sample(segment).pathsToIndex()) {
                    indexes.buildInBackground(segment, new FieldIndexKey(path));
                }
            }
            requested.add(reader.getKey());
        }
        return requested;
    }

    private static FieldSample sample(SegmentView segment) throws IOException {
        var sample = new FieldSample();
        PartRows rows = segment.rows();
        for (long i = 0; i < SAMPLE_ROWS; i++) {
            int row = (int) (i * segment.size() / SAMPLE_ROWS);
            sample.add(Fields.trusted(rows.fields(row)).toMap());
        }
        return sample;
    }
}
