package io.lynse.streams.segment;

import io.lynse.query.source.AnsiFreeChunkReader;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EscapeMarker;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.LabelRows;
import io.lynse.query.source.RequiredText;
import io.lynse.query.source.RequiredValue;
import io.lynse.query.source.SegmentKey;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The chunk that starts at {@code offset} in a segment file.
 *
 * @param cacheKey its key in the {@link DirectoryCache}
 * @param recentFilter the filter of the field that was last looked up, because lookups by id repeat
 */
record SegmentChunk(
        SegmentFile file,
        long offset,
        ChunkEntry entry,
        long cacheKey,
        EscapeMarker.Cache escapes,
        AtomicReference<@Nullable ValueFilter> recentFilter)
        implements EventChunk {
    SegmentChunk(
            SegmentFile file,
            long offset,
            ChunkEntry entry,
            long cacheKey,
            EscapeMarker.Cache escapes) {
        this(file, offset, entry, cacheKey, escapes, new AtomicReference<>());
    }

    @Override
    public int size() {
        return entry.events();
    }

    @Override
    public long minTimeNanos() {
        return entry.minTimeNanos();
    }

    @Override
    public long maxTimeNanos() {
        return entry.maxTimeNanos();
    }

    @Override
    public long firstSequence() {
        return entry.firstSequence();
    }

    @Override
    public long lastSequence() {
        return entry.lastSequence();
    }

    @Override
    public SegmentKey segmentKey() {
        return file.key();
    }

    @Override
    public boolean lacks(RequiredValue value) {
        ValueFilter filter = recentFilter.get();
        if (filter == null || !filter.field().equals(value.field())) {
            filter = ValueFilter.locate(this, value.field());
            recentFilter.set(filter);
        }
        return filter.rulesOut(file, value.text());
    }

    @Override
    public boolean lacks(RequiredText text) {
        if (!file.readForQuery(() -> WordSearch.rulesOut(this, text.text()))) return false;
        try (var stored = new SegmentChunkReader(this, () -> {})) {
            return !text.mayBeHiddenIn(stored);
        }
    }

    @Override
    public ChunkReader open() {
        return open(() -> {});
    }

    ChunkReader open(Runnable onClose) {
        return new AnsiFreeChunkReader(new SegmentChunkReader(this, onClose), size());
    }

    @Override
    public @Nullable LabelRows labelTable() {
        return file.readForQuery(() -> Optional.ofNullable(file.labelTable())).orElse(null);
    }
}
