package io.lynse.coordinator.routing;

import io.lynse.error.LynseError;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Resharding;
import io.lynse.model.collection.CollectionId;

import java.util.Optional;

/**
 * Decides when a client's write moves from one generation of a collection to the next. It reads no
 * clock and performs no I/O.
 *
 * <p>The rows that the old generation applied were copied, and the new generation does not know
 * their write ids. A write may therefore move only if the old generation certainly never applies
 * it. A rejection before the switch does not prove that: the seal can be lifted, a delayed attempt
 * applied, and the generation sealed again.
 *
 * @param collection the collection as it is addressed in the generation that receives the write
 * @param keyed whether the write has an idempotency key, so that another request may have sent it
 */
public record GenerationWrite(CollectionImage collection, boolean keyed) {

    /**
     * Returns where a write starts. Until the old generation is dropped, a write with a key starts
     * there, because its first attempt may have preceded the switch.
     *
     * @param current the collection in its current generation
     */
    public static GenerationWrite first(CollectionImage current, boolean keyed) {
        Resharding resharding = current.resharding();
        boolean startsAtSource =
                keyed
                        && resharding != null
                        && resharding.isSwitched()
                        && !current.keepsReplacedGeneration();
        return new GenerationWrite(
                startsAtSource ? current.in(current.requireResharding().source()) : current, keyed);
    }

    /** Returns where the write continues, or empty unless the image shows the switch. */
    public Optional<GenerationWrite> successor(ClusterImage image) {
        return image.collectionByOrigin(collection.origin())
                .filter(current -> isLater(current.id()))
                .map(current -> {
                    // A coordinator with an outdated image can miss a whole resharding.
                    GenerationWrite first = first(current, keyed);
                    return isLater(first.collection.id())
                            ? first
                            : new GenerationWrite(current, keyed);
                });
    }

    /** Returns whether the write may move although the old generation is not asked again. */
    public boolean movesWithoutAttempt(WriteAttempts attempts, ClusterImage image) {
        // The search of the image is linear, so the usual case skips it.
        CollectionImage named = image.collection(collection.name());
        if (named != null && named.id().equals(collection.id())) return false;
        return !keyed && !attempts.mayBeAppended() && successor(image).isPresent();
    }

    /**
     * Returns whether the write may move after an attempt.
     *
     * @param rejection the result of applying the entry, which follows the deduplication lookup
     * @param imageWhenSent an image that was read before the attempt was sent
     */
    public boolean movesAfter(LynseError rejection, ClusterImage imageWhenSent) {
        return WriteAttempts.isSealedOrMissing(rejection) && successor(imageWhenSent).isPresent();
    }

    /** Returns whether the collection was dropped, with everything that the write has changed. */
    public boolean isDropped(LynseError failure, ClusterImage image) {
        return WriteAttempts.isSealedOrMissing(failure)
                && image.collectionByOrigin(collection.origin()).isEmpty();
    }

    /** Returns whether a seal can end only after the image has changed. */
    boolean awaitsNewerImage(LynseError failure, ClusterImage image) {
        return failure instanceof LynseError.Sealed
                && image.collection(collection.id())
                        .map(CollectionImage::resharding)
                        .filter(resharding -> resharding.phase() == Resharding.Phase.SEALING)
                        .isPresent();
    }

    private boolean isLater(CollectionId generation) {
        return generation.value() > collection.id().value();
    }
}
