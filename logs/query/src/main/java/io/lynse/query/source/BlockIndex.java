package io.lynse.query.source;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The summary object of a remote block. It includes the deleted events that wait for a rewrite. No
 * method blocks. Thread-safe.
 */
public interface BlockIndex {
    /**
     * The label counts of a block at one resolution.
     *
     * @param uncounted the chunks whose events the rows do not include
     */
    record LabelSection(LabelRows rows, ChunkCandidates uncounted) {
        public boolean isComplete() {
            return uncounted.equals(ChunkCandidates.NONE);
        }
    }

    /**
     * Starts to find the chunks that can contain all texts. The result is {@link
     * ChunkCandidates#ALL} if no text has an id, or if the summary is lost.
     *
     * @param requiredTexts the texts of a query's {@link RequiredText}s and {@link RequiredValue}s
     */
    Pending<ChunkCandidates> lookUp(List<byte[]> requiredTexts);

    /**
     * Starts to read the block's label sets with their counts. The result is empty if the summary
     * lacks them or is lost.
     */
    Pending<Optional<LabelSection>> labelRows(Resolution resolution);

    /**
     * Starts to find the chunks that can have a selected label set. The result is {@link
     * ChunkCandidates#ALL} if the summary lacks the label sets or is lost.
     *
     * @param selector returns the matching rows of {@link LabelRows#sets}
     */
    Pending<ChunkCandidates> findByLabels(Function<EventChunk, BitSet> selector);
}
