package io.lynse.events.extract;

import io.lynse.events.model.ByteLiteral;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;

/**
 * Extracts the same fields as {@link FieldExtractor#json}, but does not parse the structure of an
 * object again if an earlier object had the same layout. Not thread-safe.
 *
 * <p>A layout is the text of an object without the values of its fields: a list of literals such as
 * {@code ,"level":}. The state of the parser after a value does not depend on the value, unless the
 * value is an object or null. Equal literals therefore give equal names, and only the values must
 * be read. A logger has few layouts, which share their first literals, so they form a trie. Every
 * other text goes to the general parser, which adds its layout to the trie.
 */
final class JsonLayouts {
    /** A request with fewer objects would not recover the cost of building the trie. */
    static final int OBJECTS_BEFORE_LEARNING = 8;

    static final int STEPS_MAX = 256;
    private static final int BRANCHES_MAX = 8;
    private static final int LITERAL_BYTES_MAX = 128;

    /** A step with the longest literal and name takes the heap of this many fields. */
    private static final int FIELDS_PER_STEP = 2;

    /** A literal, and the field whose value follows. The last step of a layout has no name. */
    private static final class Step {
        final ByteLiteral literal;
        final @Nullable String name;

        /** The number of objects that enclose the value. */
        final int depth;

        @Nullable Step firstBranch;
        @Nullable Step nextBranch;

        Step(ByteLiteral literal, @Nullable String name, int depth) {
            this.literal = literal;
            this.name = name;
            this.depth = depth;
        }
    }

    private final Step root = new Step(new ByteLiteral(new byte[0], 0, 0), null, 0);
    private int steps;
    private long hits;
    private long misses;

    /** Has the contract of {@link FieldExtractor#json}. */
    boolean extract(byte[] bytes, int offset, int length, LogEvent event) {
        // If most layouts are new, as when the names are ids, the attempts only add time.
        boolean enabled = misses >= OBJECTS_BEFORE_LEARNING && misses - hits < STEPS_MAX;
        if (enabled && extractKnown(bytes, offset, offset + length, event)) {
            hits++;
            return true;
        }
        if (event.fieldCount() > 0) event.removeIf(field -> true);
        Learner learner = enabled ? new Learner(bytes, offset, event) : null;
        if (!FieldExtractor.json(bytes, offset, length, event, learner)) return false;
        if (learner != null) learner.addStep(offset + length, null, 0);
        misses++;
        return true;
    }

    /** Returns the number of objects that had a known layout. */
    long hits() {
        return hits;
    }

    /** Returns the heap of the trie, as a number of fields. */
    int fieldCapacity() {
        return FIELDS_PER_STEP * steps;
    }

    /** Returns false if the layout is unknown. The event can then have some of the fields. */
    private boolean extractKnown(byte[] bytes, int from, int end, LogEvent event) {
        int at = from;
        Step step = root.firstBranch;
        while (step != null) {
            int start = at + step.literal.length();
            String name = step.name;
            if (name == null) {
                if (step.literal.isBetween(bytes, at, end)) return true;
            } else if (start < end && step.literal.isAt(bytes, at) && startsField(bytes[start])) {
                at = addField(name, step.depth, bytes, start, end, event);
                if (at < 0) return false;
                step = step.firstBranch;
                continue;
            }
            step = step.nextBranch;
        }
        return false;
    }

    /** Whitespace, an object and null are not a field's value, but part of a longer literal. */
    private static boolean startsField(byte first) {
        return first == '"' || (first > ' ' && first != '{' && first != 'n');
    }

    /** Adds the value at {@code start}. Returns the position after it, or -1 if it is invalid. */
    private static int addField(
            String name, int depth, byte[] bytes, int start, int end, LogEvent event) {
        boolean quoted = bytes[start] == '"';
        int from = quoted ? start + 1 : start;
        int to =
                quoted
                        ? JsonCursor.plainStringEnd(bytes, from, end)
                        : JsonCursor.plainIntegerEnd(bytes, from, end);
        if (to < 0) return addAnyField(name, depth, bytes, start, end, event);
        event.add(name, quoted ? FieldType.STRING : FieldType.LONG, bytes, from, to - from);
        return quoted ? to + 1 : to;
    }

    private static int addAnyField(
            String name, int depth, byte[] bytes, int start, int end, LogEvent event) {
        var json = new JsonCursor(bytes, start, end - start, depth);
        try {
            FieldType type = json.readValue();
            json.removeAnsi();
            event.add(name, type, json.textBytes(), json.textOffset(), json.textLength());
            return json.position();
        } catch (JsonSyntaxException invalid) {
            return -1;
        }
    }

    /** Adds the layout of one object while the general parser reads it. */
    private final class Learner implements JsonFlattener.FieldListener {
        private final byte[] bytes;
        private final LogEvent event;
        private int literalStart;
        private int fields;

        /** It is null if the rest of the layout cannot be added. */
        private @Nullable Step last = root;

        Learner(byte[] bytes, int offset, LogEvent event) {
            this.bytes = bytes;
            this.event = event;
            literalStart = offset;
        }

        @Override
        public void onField(String name, int depth, int valueStart, int valueEnd) {
            // A repeated name replaces a field, but a step can only add one.
            if (event.fieldCount() != ++fields) last = null;
            addStep(valueStart, name, depth);
            literalStart = valueEnd;
        }

        void addStep(int literalEnd, @Nullable String name, int depth) {
            if (last != null) last = branch(last, literalEnd, name, depth);
        }

        /** Finds or adds a branch. Returns null if it would exceed a limit. */
        private @Nullable Step branch(
                Step parent, int literalEnd, @Nullable String name, int depth) {
            int length = literalEnd - literalStart;
            Step lastBranch = null;
            int branches = 0;
            for (Step each = parent.firstBranch; each != null; each = each.nextBranch) {
                if (each.literal.isBetween(bytes, literalStart, literalEnd)) return each;
                lastBranch = each;
                branches++;
            }
            if (steps == STEPS_MAX || branches == BRANCHES_MAX || length > LITERAL_BYTES_MAX)
                return null;
            // An interned name is identical to the constants that the parser looks up.
            var step =
                    new Step(
                            new ByteLiteral(bytes, literalStart, literalEnd),
                            name == null ? null : name.intern(),
                            depth);
            if (lastBranch == null) parent.firstBranch = step;
            else lastBranch.nextBranch = step;
            steps++;
            return step;
        }
    }
}
