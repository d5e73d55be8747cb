package io.lynse.streams;

import io.lynse.model.cluster.Lsn;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.streams.block.EventBlock;
import io.lynse.streams.block.StoredSegment;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.commit.StreamManifest;
import io.lynse.streams.flush.SegmentOutput;
import io.lynse.streams.remote.RemoteSegment;
import io.lynse.streams.segment.DeletedEvents;
import io.lynse.streams.segment.SegmentDescription;
import io.lynse.streams.segment.SegmentFile;
import io.lynse.streams.segment.SegmentObject;
import io.lynse.wire.v1.RecordRemoteBlock;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongFunction;

/**
 * A remote block that has deleted events. Its segments and its summary all get new keys, so that
 * the keys of a block show which deletions it includes. Garbage collection depends on that.
 */
public final class BlockRewrite {
    private final StreamDirectory directory;
    private final SegmentOutput output;
    private final EventBlock block;
    private final boolean withSummary;

    BlockRewrite(
            StreamDirectory directory,
            SegmentOutput output,
            EventBlock block,
            boolean withSummary) {
        this.withSummary = withSummary;
        this.directory = directory;
        this.output = output;
        this.block = block;
    }

    public long firstSequence() {
        return block.firstSequence();
    }

    /** Returns the last entry whose deleted events the rewrite removes. */
    public Lsn deletionLsn() {
        return block.deleted().getLast().lsn();
    }

    /**
     * Downloads, rewrites and uploads the segments, one at a time. Blocks.
     *
     * @param keyOf returns the key for a segment id
     * @return the entry that replaces the block's objects
     */
    public RecordRemoteBlock run(ObjectStore store, LongFunction<String> keyOf) throws IOException {
        long summaryId = ThreadLocalRandom.current().nextLong();
        try (var summary = new SummaryUpload(directory, summaryId, withSummary)) {
            List<SegmentObject> objects = rewriteSegments(store, keyOf, summary);
            var remote =
                    new StreamOperation.RecordRemote(
                            block.stream(),
                            block.firstSequence(),
                            objects,
                            summary.finish(store, keyOf));
            return StreamEntries.encode(remote).toBuilder()
                    .setDeletionLsn(deletionLsn().value())
                    .build();
        }
    }

    private List<SegmentObject> rewriteSegments(
            ObjectStore store, LongFunction<String> keyOf, SummaryUpload summary)
            throws IOException {
        var objects = new ArrayList<SegmentObject>();
        for (RemoteSegment input : block.remote()) {
            SegmentDescription file = input.object().description();
            if (DeletedEvents.count(block.deleted(), file.firstSequence(), file.lastSequence())
                    == file.events()) continue;
            StoredSegment segment = rewrite(input);
            try {
                String key = BlockUpload.key(keyOf, segment);
                BlockUpload.put(directory, store, key, segment);
                objects.add(new SegmentObject(key, segment.description()));
                summary.add(segment);
            } finally {
                segment.release();
            }
        }
        return objects;
    }

    private StoredSegment rewrite(RemoteSegment input) throws IOException {
        String name = StreamManifest.ListedSegment.fileName(ThreadLocalRandom.current().nextLong());
        directory.retain(name);
        try (SegmentFile copy =
                SegmentFile.open(directory.resolve(name), input.object().description(), _ -> {})) {
            directory.create();
            input.copyTo(directory.resolve(name));
            return output.writeWithout(copy, block.deleted());
        } finally {
            directory.release(name);
        }
    }
}
