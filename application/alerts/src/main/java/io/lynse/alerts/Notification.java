package io.lynse.alerts;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Set;

/**
 * The message that an alert has fired or has been resolved.
 *
 * @param endMillis null if the alert has fired
 * @param recipients the destinations that have not accepted the message yet
 */
record Notification(
        Alert alert,
        @Nullable Long endMillis,
        long queuedMillis,
        Set<Destination.Kind> recipients) {
    Notification {
        recipients = Set.copyOf(recipients);
    }

    boolean resolves() {
        return endMillis != null;
    }

    Notification without(Destination.Kind recipient) {
        var rest = new HashSet<>(recipients);
        rest.remove(recipient);
        return new Notification(alert, endMillis, queuedMillis, rest);
    }
}
