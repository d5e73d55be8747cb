package io.lynse.coordinator.routing;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.Optional;

/**
 * Refreshes the image with a confirmed read when calls fail, one read at a time. The outcome also
 * shows whether a promotion is still possible; see {@link MetadataContact}. Thread-safe.
 */
final class ImageRefresher {

    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(5);

    private final MetadataAuthority authority;
    private final Duration detectionTime;
    private MetadataContact contact = MetadataContact.NONE_PENDING;
    private ClusterImage lastImage;
    private boolean refreshing;

    /**
     * Creates the refresher.
     *
     * @param detectionTime how long the metadata owners may be unresponsive before promotions are
     *     considered impossible
     */
    ImageRefresher(MetadataAuthority authority, Duration detectionTime) {
        this.authority = authority;
        this.detectionTime = detectionTime;
        this.lastImage = authority.image();
    }

    /**
     * Starts a refresh without waiting for it. A failed call can mean that the primary has changed,
     * or that the collection was recreated.
     */
    synchronized void requestRefresh() {
        checkForNewImage();
        contact = contact.onRequest(System.nanoTime());
        if (refreshing) return;
        refreshing = true;
        Thread.ofVirtual().name("image-confirmation").start(this::refresh);
    }

    private void refresh() {
        boolean succeeded = false;
        try {
            authority.confirmedImage(Deadline.after(REFRESH_TIMEOUT));
            succeeded = true;
        } catch (LynseException unavailable) {
            // The next failed call triggers another refresh.
        } finally {
            onRefreshEnded(succeeded);
        }
    }

    private synchronized void onRefreshEnded(boolean succeeded) {
        refreshing = false;
        if (succeeded) contact = contact.onResponse();
    }

    synchronized Optional<String> noPromotionReason() {
        checkForNewImage();
        return contact.noPromotionReason(detectionTime, System.nanoTime());
    }

    /** A new image also proves that the metadata owners have a quorum. */
    @SuppressWarnings("ReferenceEquality") // every change creates a new instance
    private void checkForNewImage() {
        ClusterImage now = authority.image();
        if (now == lastImage) return;
        lastImage = now;
        contact = contact.onResponse();
    }
}
