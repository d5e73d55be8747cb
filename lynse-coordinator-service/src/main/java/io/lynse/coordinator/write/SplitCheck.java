package io.lynse.coordinator.write;

import io.lynse.coordinator.routing.RowPartition.Part;

import java.util.List;

/**
 * A step that a request needs once if it has several parts. A resharding can split a request that
 * started as one part. Not thread-safe.
 */
final class SplitCheck {
    private final Runnable step;
    private boolean done;

    SplitCheck(Runnable step) {
        this.step = step;
    }

    static SplitCheck none() {
        return new SplitCheck(() -> {});
    }

    void runIfSplit(List<Part> parts) {
        if (done || parts.size() < 2) return;
        step.run();
        done = true;
    }
}
