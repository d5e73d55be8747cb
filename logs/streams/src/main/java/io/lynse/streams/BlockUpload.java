package io.lynse.streams;

import io.lynse.error.LynseException;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.streams.block.EventBlock;
import io.lynse.streams.block.StoredSegment;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.SegmentObject;
import io.lynse.streams.segment.TimeGaps;
import io.lynse.streams.summary.SummaryObject;
import io.lynse.wire.v1.RecordRemoteBlock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongFunction;

/** A sealed block whose flushes and merges are done. It retains no file until it runs. */
public final class BlockUpload {
    /** The uploaded objects of the block in progress, which a retry does not upload again. */
    public static final class Progress {
        private final Set<String> segmentKeys = new HashSet<>();
        private List<String> blockKeys = List.of();

        /** Equal segments give equal bytes, so all attempts share one key. */
        private long summaryId;

        /** Whether the summary is stored, or cannot be built. */
        private boolean summaryDone;

        private @Nullable SummaryObject summary;

        /** Forgets the objects that do not belong to a block with these segments. */
        private void retainOnly(List<String> keys) {
            if (keys.equals(blockKeys)) return;
            blockKeys = keys;
            segmentKeys.retainAll(keys);
            summaryId = ThreadLocalRandom.current().nextLong();
            summaryDone = false;
            summary = null;
        }
    }

    private final StreamDirectory directory;
    private final EventBlock block;
    private final boolean withSummary;

    BlockUpload(StreamDirectory directory, EventBlock block, boolean withSummary) {
        this.withSummary = withSummary;
        this.directory = directory;
        this.block = block;
    }

    public String stream() {
        return block.stream();
    }

    public long firstSequence() {
        return block.firstSequence();
    }

    /**
     * Verifies and uploads the segments, and then the summary. Blocks.
     *
     * @param keyOf returns the key for a segment id. An id always refers to the same bytes.
     * @param progress the same instance for each attempt
     * @return the entry that makes the block remote, or null if the block has changed or a segment
     *     is corrupt
     * @throws ObjectStoreException if the store fails
     */
    public @Nullable RecordRemoteBlock run(
            ObjectStore store, LongFunction<String> keyOf, Progress progress) throws IOException {
        List<StoredSegment> retained =
                block.segments().stream().filter(StoredSegment::retain).toList();
        try {
            if (retained.size() < block.segments().size()) return null;
            List<String> keys = retained.stream().map(each -> key(keyOf, each)).toList();
            Set<String> stored = progress.segmentKeys;
            progress.retainOnly(keys);
            var objects = new ArrayList<SegmentObject>();
            for (StoredSegment segment : retained) {
                String key = keys.get(objects.size());
                if (!stored.contains(key)) put(directory, store, key, segment);
                stored.add(key);
                objects.add(new SegmentObject(key, segment.description()));
            }
            if (withSummary && !progress.summaryDone) {
                try (var summary = new SummaryUpload(directory, progress.summaryId, true)) {
                    retained.forEach(summary::add);
                    progress.summary = summary.finish(store, keyOf);
                    progress.summaryDone = true;
                } catch (ObjectStoreException failure) {
                    // Keeping the file through an outage would delay erasures. Instead, a retry
                    // tests the store with a segment before it builds the summary again.
                    stored.remove(smallest(objects).key());
                    throw failure;
                }
            }
            return StreamEntries.encode(
                    new StreamOperation.RecordRemote(
                            stream(), firstSequence(), objects, progress.summary));
        } catch (CorruptSegmentException corrupt) {
            return null; // the replica reports the segment, and is rebuilt
        } finally {
            retained.forEach(StoredSegment::release);
        }
    }

    private static SegmentObject smallest(List<SegmentObject> objects) {
        return Collections.min(
                objects, Comparator.comparingLong(each -> each.description().bytes()));
    }

    static String key(LongFunction<String> keyOf, StoredSegment segment) {
        String key = keyOf.apply(segment.listed().id());
        try {
            return TimeGaps.addTo(key, segment.file().chunks());
        } catch (LynseException unreadable) {
            return key; // the verification before the upload reports the cause
        }
    }

    static void put(StreamDirectory directory, ObjectStore store, String key, StoredSegment segment)
            throws IOException {
        segment.file().verify(_ -> {});
        Path file = directory.resolve(segment.listed().fileName());
        put(store, key, file, segment.description().bytes());
    }

    static void put(ObjectStore store, String key, Path file, long bytes) {
        store.put(
                key,
                bytes,
                offset -> Channels.newInputStream(FileChannel.open(file).position(offset)));
    }
}
