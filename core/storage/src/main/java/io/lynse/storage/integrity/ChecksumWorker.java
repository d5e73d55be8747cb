package io.lynse.storage.integrity;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.dataset.Dataset;
import io.lynse.storage.dataset.StateChecksum;
import io.lynse.storage.resource.TaskGroup;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Computes the checksum of all rows at one LSN while later entries are applied. The apply thread
 * retains a view between two entries, and the process's checksum thread reads it. If several views
 * are waiting, as during catch-up, only the latest is used.
 */
public final class ChecksumWorker implements AutoCloseable {

    private record Capture(Lsn lsn, Dataset.ChecksumView view) implements AutoCloseable {
        @Override
        public void close() {
            view.close();
        }
    }

    private final Dataset dataset;
    private final TaskGroup tasks;
    private final AtomicReference<@Nullable Capture> next = new AtomicReference<>();
    private volatile @Nullable ChecksumListener listener;

    public ChecksumWorker(Dataset dataset, TaskGroup tasks) {
        this.dataset = dataset;
        this.tasks = tasks;
    }

    /** Sets the listener. No checksums are computed without one. */
    public void setListener(ChecksumListener newListener) {
        listener = newListener;
    }

    /**
     * Captures read views for a checksum. Called on the apply thread between two entries. If any
     * collection is unavailable, this LSN gets no checksum.
     */
    public void capture(Lsn lsn) {
        if (listener == null) return;
        Dataset.ChecksumView view = dataset.checksumView();
        if (view == null) return;
        Capture superseded = next.getAndSet(new Capture(lsn, view));
        // A task is already queued and will find the newer capture.
        if (superseded != null) {
            superseded.close();
        } else if (!tasks.execute(this::computePending)) discardWaiting();
    }

    private void computePending() {
        ChecksumListener currentListener = listener;
        try (Capture capture = next.getAndSet(null)) {
            if (capture == null || currentListener == null) return;
            StateChecksum checksum = capture.view.compute();
            if (checksum != null) currentListener.onChecksum(capture.lsn, checksum);
        }
    }

    private void discardWaiting() {
        Capture waiting = next.getAndSet(null);
        if (waiting != null) waiting.close();
    }

    /**
     * Stops accepting work. A running computation keeps its views until it ends, and its result is
     * discarded.
     */
    @Override
    public void close() {
        listener = null;
        tasks.close();
        discardWaiting();
    }
}
