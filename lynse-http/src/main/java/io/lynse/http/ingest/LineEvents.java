package io.lynse.http.ingest;

import java.io.IOException;

/** Turns the lines of a body into events. Not thread-safe. */
final class LineEvents {
    private final IngestRequest request;
    private final EventOrigin origin;

    LineEvents(IngestRequest request, EventOrigin origin) {
        this.request = request;
        this.origin = origin;
    }

    void read(BodyScanner lines) throws IOException {
        while (lines.nextLine()) {
            TextSlice line = lines.piece();
            if (line == null) {
                request.fail(IngestLimits.LINE_TOO_LONG);
            } else {
                request.add(request.parser().parse(request.start(line)), origin);
            }
        }
    }
}
