package io.lynse.events.model;

import io.lynse.model.version.FormatLevel;
import io.lynse.wire.v1.EntryType;

/**
 * The origin of the {@link EventId}s of a log entry. A shard group has a window for each kind, so
 * that the far more numerous content ids do not displace the ids that senders have given.
 */
public enum IdKind {
    /** The sender gave the id, such as the {@code _id} of an Elasticsearch document. */
    GIVEN(EntryType.APPEND_EVENTS_WITH_IDS, FormatLevel.EVENT_IDS),

    /** The id is the result of a {@link ContentHasher}. */
    CONTENT(EntryType.APPEND_DISTINCT_EVENTS, FormatLevel.LOKI);

    private final EntryType entryType;
    private final FormatLevel formatLevel;

    IdKind(EntryType entryType, FormatLevel formatLevel) {
        this.entryType = entryType;
        this.formatLevel = formatLevel;
    }

    EntryType entryType() {
        return entryType;
    }

    /** Returns the level that every member needs for an entry with such ids. */
    public FormatLevel formatLevel() {
        return formatLevel;
    }
}
