package io.lynse.streams.remote;

import io.lynse.error.LynseException;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EscapeMarker;
import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.LocalSegmentInput;
import io.lynse.streams.segment.SegmentIndex;
import io.lynse.streams.segment.SegmentInput;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Copies the ranges that lookups need from an uploaded file into the cache, so that no query has to
 * fetch them.
 */
final class IndexPreload {
    private IndexPreload() {}

    static void run(RemoteSegment segment, Path file) {
        RemoteObject object = segment.remote;
        try (var input = new LocalSegmentInput(file)) {
            SegmentIndex index = SegmentIndex.read(input, segment.object().description());
            long start = Math.min(index.labels().offset(), segment.tail().offset());
            var end = new ByteRange(start, Math.toIntExact(object.bytes - start));
            boolean hasRoom = object.cached.addToIndex(List.of(end), read(input, end));
            for (int chunk = 0; hasRoom && chunk < index.chunkCount(); chunk++)
                hasRoom = copyChunk(object, index, chunk, input);
            index.evictDirectories(input);
        } catch (IOException
                | UncheckedIOException
                | CorruptSegmentException
                | LynseException failure) {
            if (Files.exists(file)) SegmentCache.logWriteFailure(file, failure);
        }
    }

    private static boolean copyChunk(
            RemoteObject object, SegmentIndex index, int chunk, SegmentInput input)
            throws IOException {
        var ranges = new ArrayList<>(index.layout(chunk, input).indexedRanges());
        ranges.add(index.directory(chunk));
        if (!object.cached.addToIndex(
                RangeRequests.coalesce(ranges, 0), read(input, index.range(chunk)))) return false;
        var escapes = new EscapeMarker.Cache();
        try (ChunkReader reader = index.chunk(chunk, input).open()) {
            for (EscapeMarker marker : EscapeMarker.values()) escapes.has(marker, reader::has);
        }
        KnownEscapes.save(object, chunk, escapes);
        return true;
    }

    private static RangeBuffer read(SegmentInput input, ByteRange range) throws IOException {
        var bytes = new byte[range.bytes()];
        input.read(range.offset(), bytes, bytes.length);
        return new RangeBuffer(range, bytes);
    }
}
