package io.lynse.ingest;

import io.lynse.events.model.IngestPart;

/** The events of one stream in one part of a request, before and after the commit. */
final class PendingBatch {
    final IngestPart.BatchId id;

    /** The position of the first event in the request, from 1. */
    final int firstEvent;

    int events;
    int withoutTimestamp;
    int withoutHost;
    long rawBytes;

    PendingBatch(IngestPart.BatchId id, int firstEvent) {
        this.id = id;
        this.firstEvent = firstEvent;
    }
}
