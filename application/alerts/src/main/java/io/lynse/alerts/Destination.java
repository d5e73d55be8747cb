package io.lynse.alerts;

import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** A receiver of notifications. Implementations are thread-safe. */
interface Destination {
    enum Kind {
        ALERTMANAGER,
        WEBHOOK;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    Kind kind();

    /**
     * Returns when the receiver has accepted the batch.
     *
     * @throws IOException with a message that contains neither the URL nor the response
     */
    void send(List<Notification> batch, long nowMillis) throws IOException, InterruptedException;
}
