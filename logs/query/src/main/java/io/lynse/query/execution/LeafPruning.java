package io.lynse.query.execution;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.source.ChunkCandidates;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.Pending;
import io.lynse.query.source.RemoteChunks;
import io.lynse.query.transform.EventSelection;
import io.lynse.query.transform.LabelPruning;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Lists the chunks of leaves, and removes those that cannot match. Remote leaves pass each stage
 * together, so a stage costs at most one round trip for all of them.
 */
final class LeafPruning {
    /** A shorter text is probably a common word, which the filters do not rule out. */
    static final int ID_BYTES_MIN = 16;

    private static final int SAMPLE_CHUNKS = 64;

    /** A leaf and its remaining chunks. One thread at a time uses it. */
    static final class Listing {
        final String stream;
        final ChunkTree.Leaf leaf;
        private final ChunkCandidates candidates;
        List<EventChunk> chunks = List.of();
        private List<EventChunk> listed = List.of();
        private boolean isSkipped;

        Listing(String stream, ChunkTree.Leaf leaf, ChunkCandidates candidates) {
            this.stream = stream;
            this.leaf = leaf;
            this.candidates = candidates;
        }

        private boolean isPrunedByLabels() {
            return candidates instanceof ChunkCandidates.ByLabels found && found.isExact();
        }

        long prunedEvents(EventRange range) {
            if (isSkipped) return range.estimate(leaf.extent());
            return range.estimate(listed) - range.estimate(chunks);
        }

        private Listing retain(List<EventChunk> kept) {
            chunks = kept;
            return this;
        }

        private Listing removeIf(Predicate<EventChunk> isPruned) {
            var kept = new ArrayList<EventChunk>();
            for (EventChunk chunk : chunks) if (!isPruned.test(chunk)) kept.add(chunk);
            return retain(kept);
        }

        private Pending<Boolean> prefetch(RemoteChunks.Part part) {
            RemoteChunks remote = chunks.isEmpty() ? null : chunks.getFirst().remote();
            return remote == null ? () -> false : remote.prefetch(chunks, part);
        }
    }

    private final EventRange range;
    private final EventSelection selection;
    private final LabelPruning labels;
    private final List<byte[]> texts;

    // The chunks whose filters were fetched, and those of them that remained.
    private long probedChunks;
    private long remainingChunks;

    LeafPruning(EventRange range, EventSelection selection, LabelPruning labels) {
        this.range = range;
        this.selection = selection;
        this.labels = labels;
        texts = selection.requiredTexts();
    }

    /** Keeps the chunks at the ends of the range, so that the number of scanned events is exact. */
    void pruneLocal(Listing listing) {
        ChunkCandidates found =
                texts.isEmpty() ? ChunkCandidates.ALL : listing.leaf.idIndex().apply(texts);
        listing.isSkipped =
                found.equals(ChunkCandidates.NONE) && range.contains(listing.leaf.extent());
        if (listing.isSkipped) return;
        try (Pending<Listing> started = startListing(listing)) {
            started.await().removeIf(chunk -> !found.includesChunk(chunk) && range.contains(chunk));
        }
        pruneByLabels(listing);
    }

    /**
     * @param then runs after the pruning, while the label tables are still buffered
     */
    void pruneRemote(
            List<Listing> listings, ScanVisitor<?> visitor, ScanWorkers<?> workers, Runnable then) {
        workers.forEachStarted(listings, this::startListing);
        if (visitor.verifiesSegments())
            workers.forEachStarted(listings, each -> each.prefetch(new RemoteChunks.Part.Tail()));
        var tables = new ArrayList<Pending<?>>();
        try {
            for (Listing each : listings)
                if (visitor.readsLabelTables()
                        || (labels.isSelective() && !each.isPrunedByLabels()))
                    tables.add(each.prefetch(new RemoteChunks.Part.LabelTable()));
            if (!selection.keepsAll()) {
                workers.forEach(listings, (_, each) -> pruneByIndex(pruneByLabels(each)));
                pruneByFetchedFilters(listings, workers);
            }
            then.run();
        } finally {
            tables.forEach(Pending::close);
        }
    }

    private Pending<Listing> startListing(Listing listing) {
        return listing.leaf
                .startListing()
                .get()
                .map(all -> {
                    listing.chunks =
                            listing.leaf.extent().lastSequence() <= range.lastSequence()
                                    ? all
                                    : all.stream()
                                            .filter(chunk ->
                                                    chunk.firstSequence() <= range.lastSequence())
                                            .toList();
                    listing.listed = listing.chunks;
                    return listing.candidates.equals(ChunkCandidates.ALL)
                            ? listing
                            : listing.removeIf(chunk -> !listing.candidates.includesChunk(chunk));
                });
    }

    private Listing pruneByLabels(Listing listing) {
        return listing.chunks.isEmpty() || listing.isPrunedByLabels()
                ? listing
                : listing.retain(labels.retain(listing.stream, listing.chunks));
    }

    private Listing pruneByIndex(Listing listing) {
        return listing.removeIf(chunk -> {
            QueryWork.count(chunk.size());
            RemoteChunks remote = chunk.remote();
            return remote != null
                    && remote.testIndex(
                            chunk, stored -> selection.matchesNoRow(listing.stream, stored));
        });
    }

    /** Serves the lookups that no block summary has narrowed. */
    private void pruneByFetchedFilters(List<Listing> all, ScanWorkers<?> workers) {
        List<Listing> listings =
                all.stream()
                        .filter(each ->
                                !each.chunks.isEmpty()
                                        && (each.candidates.equals(ChunkCandidates.ALL)
                                                || each.candidates
                                                        instanceof ChunkCandidates.ByLabels))
                        .toList();
        if (listings.isEmpty()) return;
        List<String> words =
                texts.stream()
                        .map(text -> new String(text, US_ASCII))
                        .filter(text -> text.length() >= ID_BYTES_MIN && !text.contains(" "))
                        .toList();
        if (words.isEmpty() && !selection.requiresValue()) return;
        boolean hasId = words.stream().anyMatch(word -> word.chars().anyMatch(Character::isDigit));
        var filters = new RemoteChunks.Part.Filters(/* onlyIfKept= */ !hasId);
        // Filters cost several requests per chunk, so a sample shows first whether they rule out
        // most chunks.
        int sampled = 0;
        for (long chunks = probedChunks; chunks < SAMPLE_CHUNKS && sampled < listings.size(); )
            chunks += listings.get(sampled++).chunks.size();
        probe(listings.subList(0, sampled), filters, workers);
        if (2 * remainingChunks <= probedChunks)
            probe(listings.subList(sampled, listings.size()), filters, workers);
    }

    private void probe(List<Listing> listings, RemoteChunks.Part filters, ScanWorkers<?> workers) {
        workers.forEachStarted(
                listings, each -> each.prefetch(new RemoteChunks.Part.Directories(filters)));
        workers.forEachStarted(
                listings,
                each ->
                        each.prefetch(filters)
                                .map(fetched -> {
                                    int before = each.chunks.size();
                                    pruneByIndex(each);
                                    if (fetched) onProbed(before, each.chunks.size());
                                    return each;
                                }));
    }

    private synchronized void onProbed(int chunks, int remaining) {
        probedChunks += chunks;
        remainingChunks += remaining;
    }
}
