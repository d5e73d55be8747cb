package io.lynse.streams.remote;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.error.LynseException;
import io.lynse.query.source.BlockIndex;
import io.lynse.query.source.ChunkCandidates;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.EscapeMarker;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.Pending;
import io.lynse.query.source.Resolution;
import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.segment.BlockLabels;
import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.SegmentDescription;
import io.lynse.streams.segment.SegmentIndex;
import io.lynse.streams.summary.IdLookup;
import io.lynse.streams.summary.SummaryObject;
import io.lynse.streams.summary.SummarySection;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Reads the summary of a remote block through the cache. If the object is missing or corrupt, each
 * result makes the query read the block's segments. Thread-safe.
 */
public final class RemoteSummary implements BlockIndex {
    private static final Logger log = LoggerFactory.getLogger(RemoteSummary.class);

    private final SegmentCache cache;
    private final SummaryObject object;
    private final List<RemoteSegment> segments;
    private final RemoteObject remote;
    private final AtomicBoolean lossLogged = new AtomicBoolean();

    /** These identify the rows of the label sections in caches. */
    @GuardedBy("this")
    private final Map<Resolution, EscapeMarker.Cache> labelEscapes =
            new EnumMap<>(Resolution.class);

    /**
     * Makes the segments read their chunk indexes from the summary. Sends no request.
     *
     * @param arrivalMillis the arrival time of the block's newest event
     */
    public RemoteSummary(
            SegmentCache cache,
            StreamDirectory directory,
            SummaryObject object,
            List<RemoteSegment> segments,
            long arrivalMillis) {
        this.cache = cache;
        this.object = object;
        this.segments = segments;
        remote =
                RemoteObject.summary(cache, directory, object.key(), object.bytes(), arrivalMillis);
        ByteRange indexes = object.range(SummarySection.CHUNK_INDEXES);
        if (indexes == null) return;
        long offset = indexes.offset();
        for (RemoteSegment segment : segments) {
            segment.useIndexCopy(remote, indexes, offset);
            offset += SegmentIndex.tailBytes(segment.object().description());
        }
    }

    public SummaryObject object() {
        return object;
    }

    @Override
    public Pending<ChunkCandidates> lookUp(List<byte[]> requiredTexts) {
        IdLookup lookup = IdLookup.of(requiredTexts);
        if (lookup == null) return () -> ChunkCandidates.ALL;
        return orIfLost(cache.startRead(() -> candidates(lookup)), ChunkCandidates.ALL);
    }

    private ChunkCandidates candidates(IdLookup lookup) {
        BitSet chunks =
                lookup.candidates(
                        object,
                        page -> remote.readOnce(List.of(page), input -> object.read(input, page)));
        if (chunks == null) return ChunkCandidates.ALL;
        if (chunks.isEmpty()) return ChunkCandidates.NONE;
        var bySegment = new TreeMap<Long, BitSet>();
        int first = 0;
        for (RemoteSegment segment : segments) {
            SegmentDescription description = segment.object().description();
            bySegment.put(
                    description.firstSequence(), chunks.get(first, first + description.chunks()));
            first += description.chunks();
        }
        return chunks.cardinality() == first ? ChunkCandidates.ALL : new NumberedChunks(bySegment);
    }

    /** The chunks of each segment, by its first sequence number. Segments do not overlap. */
    private record NumberedChunks(NavigableMap<Long, BitSet> bySegment) implements ChunkCandidates {
        @Override
        public boolean includesSegment(ChunkTree.Extent segment) {
            return !ofSegmentWith(segment.firstSequence()).isEmpty();
        }

        @Override
        public boolean includesChunk(EventChunk chunk) {
            return ofSegmentWith(chunk.firstSequence()).get(RemoteSegment.numberOf(chunk));
        }

        private BitSet ofSegmentWith(long sequence) {
            return Objects.requireNonNull(bySegment.floorEntry(sequence)).getValue();
        }
    }

    @Override
    public Pending<Optional<LabelSection>> labelRows(Resolution resolution) {
        return start(
                SummarySection.ofLabels(resolution),
                section ->
                        Optional.of(
                                BlockLabels.read(
                                        object.key(), section, resolution, escapesOf(resolution))),
                Optional.empty());
    }

    @Override
    public Pending<ChunkCandidates> findByLabels(Function<EventChunk, BitSet> selector) {
        return start(
                SummarySection.LABEL_TOTALS,
                section ->
                        BlockLabels.findChunks(
                                object.key(), section, escapesOf(Resolution.WHOLE), selector),
                ChunkCandidates.ALL);
    }

    private synchronized EscapeMarker.Cache escapesOf(Resolution resolution) {
        return labelEscapes.computeIfAbsent(resolution, _ -> new EscapeMarker.Cache());
    }

    /**
     * Starts to read a section of one page.
     *
     * @param fallback the result if the summary is lost, or lacks the section
     */
    <T> Pending<T> start(SummarySection section, Function<ByteCursor, T> decode, T fallback) {
        ByteRange range = object.range(section);
        if (range == null) return () -> fallback;
        return orIfLost(
                remote.start(List.of(range), input -> decode.apply(object.read(input, range))),
                fallback);
    }

    private <T> Pending<T> orIfLost(Pending<T> read, T fallback) {
        return Pending.of(
                () -> {
                    try {
                        return read.await();
                    } catch (LynseException failure) {
                        if (!remote.isReportedLostBy(failure)) throw failure;
                        logLoss();
                        return fallback;
                    }
                },
                read::close);
    }

    private void logLoss() {
        if (lossLogged.getAndSet(true)) return;
        log.atWarn()
                .addKeyValue("object", remote.location())
                .log("block summary is missing or corrupt; queries read the block's segments");
    }

    /** See {@link RemoteObject#close}. The object stays in the store. */
    public void onExpired() {
        remote.close();
    }
}
