package io.lynse.streams.remote;

import io.lynse.streams.summary.SummaryObject;

/** The summary of a remote block. Thread-safe. */
public final class RemoteSummary {
    private final SummaryObject object;

    public RemoteSummary(SummaryObject object) {
        this.object = object;
    }

    public SummaryObject object() {
        return object;
    }
}
