package io.lynse.streams.segment;

import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;
import io.lynse.events.model.ReadableText;
import io.lynse.query.logql.LogQl;
import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.codec.ByteSink;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Finds the label set of each event. Equal sets share one instance. Not thread-safe. */
final class LabelSets {
    /** Bounds the heap. Events with further sets count as unlabelled. */
    private static final int BYTES_MAX = 4 << 20;

    private static final int OBJECT_BYTES = 128;

    /** A list of label names, and the fields that hold their values, with the service first. */
    private record Names(String list, List<String> fields) {}

    /** The pushed labels of an event, or else its source and host. Compared by identity. */
    static final class LabelSet {
        /** Groups the sets of one service. */
        static final Comparator<LabelSet> ORDER = (a, b) -> Arrays.compareUnsigned(a.key, b.key);

        static final LabelSet NONE = new LabelSet(new byte[0], null);

        /** The length and text of each value, and then the list of names. */
        private final byte[] key;

        private final @Nullable Names names;

        private LabelSet(byte[] key, @Nullable Names names) {
            this.key = key;
            this.names = names;
        }

        /** Returns whether a selector sees no other label of the set's events. */
        boolean isPushed() {
            return names != null;
        }

        boolean hasField(String field) {
            return names != null && names.fields.contains(field);
        }

        boolean hasOtherServiceThan(LabelSet other) {
            if (!isPushed() || !other.isPushed()) return isPushed() != other.isPushed();
            var in = new ByteCursor(key, 0);
            in.skip(in.readVarint());
            int mismatch = Arrays.mismatch(key, other.key);
            return mismatch >= 0 && mismatch < in.position();
        }

        /** Returns an event that has an empty line and only these pushed labels. */
        LogEvent toEvent(LogEvent into) {
            Names pushed = Objects.requireNonNull(names);
            into.reset("").set(PushedLabels.LABELS, FieldType.STRING, pushed.list);
            var in = new ByteCursor(key, 0);
            for (String field : pushed.fields) {
                int length = in.readVarint();
                into.set(field, FieldType.STRING, key, in.skip(length), length);
            }
            return into;
        }
    }

    private final Map<ByteBuffer, LabelSet> pushedSets = new HashMap<>();
    private final Map<ByteBuffer, LabelSet> origins = new HashMap<>();
    private final Map<String, Names> namesByList = new HashMap<>();
    private final ByteSink key = new ByteSink();
    private byte[] lastList = {};
    private Names lastNames = new Names("", List.of());
    private LabelSet last = LabelSet.NONE;
    private long bytes;

    /** Returns {@link LabelSet#NONE} unless the event has a string for each listed label. */
    LabelSet ofPushed(LogEvent event) {
        LogEvent.Field list = event.find(PushedLabels.LABELS);
        if (list == null || list.type() != FieldType.STRING || list.length() == 0)
            return LabelSet.NONE;
        Names names = namesOf(list);
        if (names == null) return LabelSet.NONE;
        key.truncate(0);
        for (int i = 0; i < names.fields.size(); i++) {
            LogEvent.Field label = event.find(names.fields.get(i));
            if (label == null || label.type() != FieldType.STRING) return LabelSet.NONE;
            append(label);
        }
        key.write(list.bytes(), list.offset(), list.length());
        key.writeInt(list.length());
        if (!Arrays.equals(last.key, 0, last.key.length, key.array(), 0, key.size()))
            last = intern(pushedSets, names);
        return last;
    }

    LabelSet ofSourceAndHost(LogEvent event) {
        key.truncate(0);
        append(event.find(LogEvent.SOURCE));
        append(event.find(LogEvent.HOST));
        return intern(origins, null);
    }

    private void append(LogEvent.@Nullable Field field) {
        key.writeVarint(field == null ? 0 : field.length());
        if (field != null) key.write(field.bytes(), field.offset(), field.length());
    }

    private @Nullable Names namesOf(LogEvent.Field list) {
        int end = list.offset() + list.length();
        if (Arrays.equals(lastList, 0, lastList.length, list.bytes(), list.offset(), end))
            return lastNames;
        var text = (String) list.value();
        Names names = namesByList.get(text);
        if (names == null) {
            if (bytes > BYTES_MAX) return null;
            names = new Names(text, LogQl.pushedLabelFields(text));
            namesByList.put(text, names);
            bytes += 2L * text.length() + (long) OBJECT_BYTES * names.fields.size();
        }
        lastList = Arrays.copyOfRange(list.bytes(), list.offset(), end);
        lastNames = names;
        return names;
    }

    private LabelSet intern(Map<ByteBuffer, LabelSet> known, @Nullable Names names) {
        LabelSet set = known.get(ByteBuffer.wrap(key.array(), 0, key.size()));
        if (set != null) return set;
        if (bytes > BYTES_MAX) return LabelSet.NONE;
        set = new LabelSet(Arrays.copyOf(key.array(), key.size()), names);
        // What a query sees of a value with colour codes depends on the event's line.
        if (names != null && hasColours(set)) set = new LabelSet(set.key, null);
        known.put(ByteBuffer.wrap(set.key), set);
        bytes += OBJECT_BYTES + key.size();
        return set;
    }

    private static boolean hasColours(LabelSet set) {
        LogEvent event = set.toEvent(new LogEvent());
        for (int i = 0; i < event.fieldCount(); i++) {
            LogEvent.Field field = event.field(i);
            if (ReadableText.hasAnsi(field.bytes(), field.offset(), field.length())) return true;
        }
        return false;
    }
}
