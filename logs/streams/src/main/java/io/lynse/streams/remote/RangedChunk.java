package io.lynse.streams.remote;

import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.ChunkLayout;
import io.lynse.streams.segment.ChunkLayout.ChunkPart;
import io.lynse.streams.segment.ChunkLayout.ColumnName;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.SegmentIndex.ChunkBytes;
import io.lynse.streams.segment.SegmentInput;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A remote chunk whose frames come from the local index, from cached ranges, or from the store. A
 * local copy that fails its checksum is deleted, and the next source is used. Not thread-safe.
 */
final class RangedChunk implements ChunkBytes {
    // After this many fetches, the rest of the chunk is cheaper than further round trips.
    private static final int FETCHES_MAX = 1;
    private static final int PARTIAL_FETCHES_MAX = 8;

    private final SegmentReader reader;
    private final RemoteSegment remote;
    private final int chunk;
    private final boolean partly;
    private final SegmentInput input;
    private @Nullable IndexFile local;
    private @Nullable ChunkLayout layout;
    private @Nullable ChunkBytes whole;
    private int fetches;
    private long columnBytes;

    /**
     * @param partly whether the caller reads only a few frames, so that no download is worthwhile
     */
    RangedChunk(SegmentReader reader, int chunk, @Nullable IndexFile local, boolean partly) {
        this.reader = reader;
        this.chunk = chunk;
        this.local = local;
        this.partly = partly;
        remote = reader.remote;
        input = reader.input(this::read);
    }

    private ChunkLayout layout() {
        if (layout == null) layout = reader.index.layout(chunk, input);
        return layout;
    }

    /** Reads one frame, or one page of a filter. */
    private void read(ByteRange wanted, byte[] into) throws IOException {
        Optional<ChunkBytes> source = reader.retrying(() -> readOrLocate(wanted, into));
        if (source.isPresent()) source.get().input().read(wanted.offset(), into, wanted.bytes());
    }

    /** Reads from the index or the ranges, or else returns the bytes that contain the range. */
    private Optional<ChunkBytes> readOrLocate(ByteRange wanted, byte[] into) {
        boolean isDirectory = wanted.equals(reader.index.directory(chunk));
        int part = isDirectory ? -1 : layout().indexOf(wanted);
        if ((isDirectory || (part >= 0 && layout().parts().get(part).indexed()))
                && readFromIndex(part, wanted, into)) return Optional.empty();
        ColumnName column = part < 0 ? null : layout().parts().get(part).column();
        // Also after a download, so that the next segment is planned with all columns.
        if (column != null && !partly) onColumnRead(column, wanted);
        if (whole == null && readFromRanges(column, wanted, into)) return Optional.empty();
        ChunkBytes source = whole;
        if (source == null && partly && fetches <= PARTIAL_FETCHES_MAX) {
            source = reader.readUncached(wanted);
            source.release(); // the caller's array replaces this copy at once
        } else if (source == null) {
            source =
                    partly
                            ? reader.readUncached(reader.index.range(chunk))
                            : reader.download(chunk);
            whole = source;
        }
        return Optional.of(source);
    }

    /**
     * @param part -1 for the directory
     */
    private boolean readFromIndex(int part, ByteRange wanted, byte[] into) {
        for (boolean rebuilt = false; local != null; rebuilt = true) {
            IndexFile file = local;
            try {
                if (part < 0) file.readDirectory(chunk, into, wanted.bytes());
                else file.readPart(chunk, layout(), part, wanted, into);
                return true;
            } catch (IOException | CorruptSegmentException failure) {
                remote.localIndex.discard(file, failure);
                local = rebuilt || partly ? null : reader.rebuildIndex();
            }
        }
        return false;
    }

    private void onColumnRead(ColumnName column, ByteRange frame) {
        reader.onRead(chunk, column);
        columnBytes += frame.bytes();
    }

    private boolean readFromRanges(@Nullable ColumnName column, ByteRange wanted, byte[] into) {
        if (reader.readCached(wanted, into)) return true;
        if (whole == null) whole = remote.copy.pinIfPresent();
        if (whole != null) return false;
        fetches++;
        boolean started =
                partly
                        ? reader.fetch(neededRanges(column, wanted, PARTIAL_FETCHES_MAX))
                        : local != null
                                && reader.fetchAhead(
                                        chunk, local, neededRanges(column, wanted, FETCHES_MAX));
        return started && reader.readCached(wanted, into);
    }

    /** Returns the parts of a column, or those of the whole chunk after too many fetches. */
    private List<ByteRange> neededRanges(
            @Nullable ColumnName column, ByteRange wanted, int fetchesMax) {
        if (column == null) return List.of(wanted);
        return layout().parts().stream()
                .filter(part -> local == null || !part.indexed())
                .filter(part -> fetches > fetchesMax || column.equals(part.column()))
                .map(ChunkPart::range)
                .toList();
    }

    @Override
    public SegmentInput input() {
        return input;
    }

    @Override
    public RuntimeException onCorruption(CorruptSegmentException corruption) {
        return whole != null
                ? whole.onCorruption(corruption)
                : remote.cache.downloads.corrupt(remote.object(), corruption);
    }

    @Override
    public void release() {
        if (whole != null) whole.release();
        else if (2 * columnBytes > reader.index.range(chunk).bytes())
            remote.ranges.onConsumed(chunk);
    }
}
