package io.lynse.events.extract;

import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Maps extracted fields to the built-in fields, and keeps the reserved names free. */
final class BuiltInFields {
    private static final String SOURCE = "source";
    private static final String SOURCE_TYPE = "sourcetype";
    private static final String HOSTNAME = "hostname";

    /** The fields that can give the host, best first. */
    private static final List<String> HOST_NAMES =
            List.of(
                    """
                    host host.name host.hostname hostname _HOSTNAME HOST Hostname HostName \
                    hostName MachineName Properties.MachineName kubernetes.host agent.hostname \
                    beat.hostname fromhost\
                    """
                            .split(" "));

    private static final List<String> HOST_NAME_IN_SENTENCE = List.of(LogEvent.HOST);

    private BuiltInFields() {}

    static void assign(LogEvent event) {
        assign(event, HOST_NAMES);
    }

    /** Is like {@link #assign}, for a sentence. There, {@code hostname=} usually names a peer. */
    static void assignInSentence(LogEvent event) {
        assign(event, HOST_NAME_IN_SENTENCE);
    }

    /** Removes the host, source and source type, if they describe the subject of a message. */
    static void removeOrigin(LogEvent event) {
        remove(event, LogEvent.HOST);
        remove(event, LogEvent.SOURCE);
        remove(event, LogEvent.SOURCE_TYPE);
    }

    private static void assign(LogEvent event, List<String> hostNames) {
        if (event.fieldCount() == 0) return;
        remove(event, LogEvent.TIME);
        remove(event, LogEvent.RAW);
        remove(event, LogEvent.SOURCE);
        remove(event, LogEvent.SOURCE_TYPE);
        assignHost(event, hostNames);
        moveString(event, SOURCE, LogEvent.SOURCE);
        moveString(event, SOURCE_TYPE, LogEvent.SOURCE_TYPE);
        rename(event, LogEvent.INDEX, "extracted_index");
        rename(event, PushedLabels.LABELS, "extracted_labels");
        rename(event, PushedLabels.METADATA, "extracted_metadata");
    }

    private static void rename(LogEvent event, String from, String to) {
        LogEvent.Field field = event.find(from);
        if (field == null) return;
        if (event.find(to) == null)
            event.set(to, field.type(), field.bytes(), field.offset(), field.length());
        remove(event, from);
    }

    private static void assignHost(LogEvent event, List<String> names) {
        for (int i = 0; i < names.size(); i++) {
            LogEvent.Field field = event.find(names.get(i));
            if (field == null) continue;
            // In a record of auditd, hostname is the remote peer.
            if (field.name().equals(HOSTNAME) && event.find("auid") != null) continue;
            if (setString(event, LogEvent.HOST, field)) return;
        }
        remove(event, LogEvent.HOST);
    }

    private static void moveString(LogEvent event, String from, String to) {
        setString(event, to, event.find(from));
        remove(event, from);
    }

    private static boolean setString(LogEvent event, String name, LogEvent.@Nullable Field value) {
        if (value == null || value.length() == 0) return false;
        event.set(name, FieldType.STRING, value.bytes(), value.offset(), value.length());
        return true;
    }

    private static void remove(LogEvent event, String name) {
        if (event.find(name) != null) event.removeIf(field -> field.name().equals(name));
    }
}
