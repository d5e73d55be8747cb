package io.lynse.events.extract;

import static io.lynse.events.extract.EpochTimes.NONE;

import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;

/**
 * Decides which lines of a log continue an earlier line, as the lines of a stack trace do. The
 * server and {@code lynse ingest} share this class, so that a batch ends where an event ends.
 *
 * <p>After a line with its own timestamp, every line without one is a continuation. Without such a
 * line there is no evidence of where an event starts, so a continuation must look like one. A date
 * inside a message is not a line's own timestamp. Not thread-safe.
 */
public final class ContinuationClassifier {

    /** What a line is to the lines before it. */
    public enum Role {
        /** Starts an event. Later lines may take its time and host. */
        FIRST,
        /** A structured record without a time. It takes nothing, and passes nothing on. */
        RECORD,
        /** Takes the time and host of the first line, but follows a record that it cannot join. */
        DETACHED,
        /** Takes the time and host of the first line, and can be joined to the previous line. */
        CONTINUATION,
        /** The next piece of a line that a container runtime has split. */
        FRAGMENT;

        public boolean canJoin() {
            return this == CONTINUATION || this == FRAGMENT;
        }
    }

    /** The traces that have lines without indentation. */
    private enum Trace {
        OTHER,
        PYTHON,
        GO
    }

    private static final int STATE_VALUES = 5;

    private final LineParser parser;
    private final boolean joining;
    private final ContinuationText text;
    private final LogEvent output = new LogEvent();
    private @Nullable ContinuationEnvelope envelope;
    private long timeNanos = NONE;
    private int firstIndent = -1; // negative before the first line
    private boolean dated;
    private boolean afterRecord;
    private Trace trace = Trace.OTHER;

    /**
     * Creates a classifier for the start of a log.
     *
     * @param joining whether the caller joins lines. Only then is the output inside Docker and CRI
     *     lines examined, because each of these lines has a time.
     */
    public ContinuationClassifier(LineParser parser, boolean joining) {
        this.parser = parser;
        this.joining = joining;
        text = new ContinuationText(parser);
    }

    /**
     * Classifies the next line that is not blank.
     *
     * @param line the trimmed line that the parser has read last. If lines are joined, the values
     *     of its fields are not valid afterwards.
     * @param parsedNanos the result of {@link LineParser#parse}
     * @param indent the number of spaces and tabs before the line
     */
    public Role next(LogEvent line, long parsedNanos, int indent) {
        if (joining) {
            ContinuationEnvelope previous = envelope;
            envelope = ContinuationEnvelope.of(line.rawBytes(), line.rawOffset(), line.rawLength());
            if (envelope != null) return nextOutput(line, parsedNanos, envelope, previous);
        }
        return classify(line, parsedNanos, indent);
    }

    /** Returns the time of the last first line, or {@link EpochTimes#NONE}. */
    public long timeNanos() {
        return timeNanos;
    }

    private Role nextOutput(
            LogEvent line,
            long parsedNanos,
            ContinuationEnvelope current,
            @Nullable ContinuationEnvelope previous) {
        boolean sameStream =
                previous != null
                        && previous.stderr() == current.stderr()
                        && previous.escaped() == current.escaped();
        if (sameStream && previous != null && previous.partial()) return Role.FRAGMENT;
        String written = current.text(line.rawBytes(), line.rawOffset()).stripTrailing();
        String trimmed = written.stripLeading();
        if (sameStream && trimmed.isEmpty()) return Role.CONTINUATION;
        long outputNanos = parser.parse(output.reset(trimmed));
        Role role =
                current.partial() && trimmed.startsWith("{\"")
                        ? begin(outputNanos, 0, outputNanos != NONE, true)
                        : classify(output, outputNanos, written.length() - trimmed.length());
        if (sameStream && role == Role.CONTINUATION) return role;
        timeNanos = parsedNanos;
        return Role.FIRST;
    }

    private Role classify(LogEvent line, long parsedNanos, int indent) {
        text.reset(line.rawBytes(), line.rawOffset(), line.rawLength());
        boolean indented = firstIndent >= 0 && indent > firstIndent;
        boolean hasTime = parsedNanos != NONE;
        boolean json = text.isJsonObject() && (!indented || afterRecord);
        // A timestamp that cannot be read still shows where an event starts.
        boolean stamped = hasTime || parser.hadUnreadableTimestamp() || text.resemblesTimestamp();
        if (stamped && (json || text.hasOwnTimestamp(indented)))
            return begin(parsedNanos, indent, true, json);
        boolean namesOwnHost =
                !indented
                        && line.find(LogEvent.HOST) != null
                        && (text.startsWithKey() || text.startsWithPriority());
        if (json || namesOwnHost) {
            if (!dated) return begin(NONE, indent, false, json);
            afterRecord = true;
            return Role.RECORD;
        }
        boolean looksContinued = continuesTrace(indented);
        if (firstIndent < 0 || !(dated || looksContinued)) {
            Trace started = trace;
            begin(hasTime && text.isException() ? NONE : parsedNanos, indent, false, false);
            trace = started;
            return Role.FIRST;
        }
        Role role = afterRecord && !looksContinued ? Role.DETACHED : Role.CONTINUATION;
        afterRecord = false;
        return role;
    }

    private Role begin(long nanos, int indent, boolean ownTimestamp, boolean json) {
        timeNanos = nanos;
        firstIndent = indent;
        dated = ownTimestamp;
        afterRecord = json;
        if (trace != Trace.OTHER) trace = Trace.OTHER;
        return Role.FIRST;
    }

    /** Returns whether the line looks like part of a trace, and tracks the kind of the trace. */
    private boolean continuesTrace(boolean indented) {
        if (indented) return true;
        Trace open = trace;
        if (open == Trace.GO
                && (text.isCall()
                        || text.startsWith("goroutine ")
                        || text.startsWith("created by ")
                        || text.startsWith("[signal ")
                        || text.startsWith("exit status "))) return true;
        if (text.startsWith("Traceback (most recent call last)")) {
            trace = Trace.PYTHON;
        } else if (text.startsWith("panic: ") || text.startsWith("fatal error: ")) {
            trace = Trace.GO;
        } else {
            trace = Trace.OTHER;
        }
        // A Python traceback ends with the exception, which is not indented.
        return open == Trace.PYTHON || text.startsWith("Caused by:");
    }

    /** Returns what the next line depends on, as numbers that are separated by dots. */
    public String state() {
        return timeNanos
                + "."
                + firstIndent
                + (dated ? ".1" : ".0")
                + (afterRecord ? ".1." : ".0.")
                + switch (trace) {
                    case OTHER -> 0;
                    case PYTHON -> 1;
                    case GO -> 2;
                };
    }

    /**
     * Continues after the lines of another classifier.
     *
     * @throws IllegalArgumentException if the text is not a result of {@link #state}
     */
    public void restore(String state) {
        String[] values = state.split("\\.", -1);
        if (values.length != STATE_VALUES) throw new IllegalArgumentException(state);
        timeNanos = Long.parseLong(values[0]);
        firstIndent = Integer.parseInt(values[1]);
        dated = values[2].equals("1");
        afterRecord = values[3].equals("1");
        trace =
                switch (values[4]) {
                    case "1" -> Trace.PYTHON;
                    case "2" -> Trace.GO;
                    default -> Trace.OTHER;
                };
    }
}
