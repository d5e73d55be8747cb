package io.lynse.coordinator.routing;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.Deadline;
import java.time.Duration;
import java.util.Optional;

/** Refreshes the image with a confirmed read when calls fail, one read at a time. The outcome also shows whether a promotion is still possible; see {@link MetadataContact}. Thread-safe. */
final class ImageConfirmation {

    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

    private final MetadataAuthority authority;
    private final Duration detection;
    private MetadataContact contact = MetadataContact.NONE_ASKED;
    private ClusterImage shown;
    private boolean asking;

    /**
     * Creates the refresher.
     *
     * @param detection how long the metadata owners may be unresponsive before promotions are considered impossible
     */
    ImageConfirmation(MetadataAuthority authority, Duration detection) {
        this.authority = authority;
        this.detection = detection;
        this.shown = authority.image();
    }

    /** Starts a refresh without waiting for it. A failed call can mean that the primary has changed, or that the collection was recreated. */
    synchronized void ask() {
        look();
        contact = contact.asked(System.nanoTime());
        if (asking) return;
        asking = true;
        Thread.ofVirtual().name("image-confirmation").start(this::confirm);
    }

    private void confirm() {
        boolean heard = false;
        try {
            authority.confirmed(Deadline.after(ANSWER_MAX));
            heard = true;
        } catch (LynseException nobody) {
            // The next failed call triggers another refresh.
        } finally {
            answered(heard);
        }
    }

    private synchronized void answered(boolean heard) {
        asking = false;
        if (heard) contact = contact.heard();
    }

    synchronized Optional<String> whyNoPromotion() {
        look();
        return contact.whyNoPromotion(detection, System.nanoTime());
    }

    /** A new image also proves that the metadata owners have a quorum. */
    @SuppressWarnings("ReferenceEquality") // every change creates a new instance
    private void look() {
        ClusterImage now = authority.image();
        if (now == shown) return;
        shown = now;
        contact = contact.heard();
    }
}
