package io.lynse.shippers.syslog;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;

/**
 * Splits a byte stream into messages, with both framings of RFC 6587. Not thread-safe.
 *
 * <p>A frame that starts with a count and a priority, such as {@code 52 <13>}, has that length. Any
 * other frame ends at NUL or LF. Senders do not escape the line breaks of a stack trace, so a frame
 * with a priority continues after LF unless the sender pauses, or a priority, a count or a {@link
 * BareHeader} starts another frame there.
 *
 * <p>The framing is detected for each frame. After a wrong count, the splitter therefore returns
 * the stray bytes as a frame, and continues at the next count.
 */
final class FrameSplitter {
    /** What is known about the bytes after the buffered ones. */
    enum Input {
        /** More bytes may follow immediately. */
        ACTIVE,
        /** The sender has paused, so a final LF ends its frame. */
        PAUSED,
        /** The buffered frame must end, even if it is incomplete. */
        ENDED
    }

    static final int SMALL_BUFFER_BYTES = 16 << 10;

    /** A longer number is more likely text than a count, and would discard many messages. */
    private static final int COUNT_DIGITS_MAX = 7;

    private static final int PRIORITY_DIGITS_MAX = 3;

    /** Fits a count before the longest message, and the start of the next frame after it. */
    private static final int FRAMING_BYTES = 32 + BareHeader.BYTES_MAX;

    enum Match {
        YES,
        NO,
        INCOMPLETE
    }

    private final int messageBytesMax;
    private byte[] buffer = new byte[SMALL_BUFFER_BYTES];
    private int start;
    private int end;

    /** The bytes of the current frame that have been searched for its end. */
    private int searched;

    private int bytesToSkip;
    private boolean skipsLine;
    private boolean senderCounts;

    FrameSplitter(int messageBytesMax) {
        this.messageBytesMax = messageBytesMax;
    }

    /** Reads once into a buffer that is not full. Returns false at the end of the stream. */
    boolean readFrom(InputStream in) throws IOException {
        if (start > 0) moveTo(buffer);
        // Short reads leave little after a large frame, so that the buffer can shrink.
        int count = in.read(buffer, end, Math.min(buffer.length - end, SMALL_BUFFER_BYTES / 2));
        if (count > 0) end += count;
        return count >= 0;
    }

    private boolean isEmpty() {
        return start == end;
    }

    boolean isFull() {
        return end - start == buffer.length;
    }

    boolean isLarge() {
        return buffer.length > SMALL_BUFFER_BYTES;
    }

    void grow() {
        moveTo(new byte[Math.min(2 * buffer.length, messageBytesMax + FRAMING_BYTES)]);
    }

    /** Replaces a large buffer that is no longer needed, and returns whether it did. */
    boolean shrink() {
        if (!isLarge() || end - start >= SMALL_BUFFER_BYTES) return false;
        moveTo(new byte[SMALL_BUFFER_BYTES]);
        return true;
    }

    private void moveTo(byte[] target) {
        System.arraycopy(buffer, start, target, 0, end - start);
        buffer = target;
        end -= start;
        start = 0;
    }

    /** Returns the next frame, or null if more bytes are needed. */
    @Nullable Frame next(Input input) {
        skipToFrame();
        if (isEmpty()) return null;
        Match count = countAt(start);
        if (count == Match.INCOMPLETE && input != Input.ENDED) return null;
        return count == Match.YES ? nextCounted(input) : nextDelimited(input);
    }

    private void skipToFrame() {
        int skipped = Math.min(bytesToSkip, end - start);
        start += skipped;
        bytesToSkip -= skipped;
        for (; skipsLine && start < end; start++)
            skipsLine = buffer[start] != '\n' && buffer[start] != 0;
        while (start < end && Frame.isTerminator(buffer[start])) start++;
    }

    private @Nullable Frame nextCounted(Input input) {
        int from = start;
        int length = 0;
        for (; buffer[from] != ' '; from++) length = length * 10 + (buffer[from] - '0');
        from++;
        int received = Math.min(length, end - from);
        if (received < length
                && end - start < messageBytesMax + FRAMING_BYTES
                && input != Input.ENDED) return null;
        senderCounts = true;
        bytesToSkip = length - received;
        start = from;
        Frame frame = take(from + received);
        return received < length ? new Frame(frame.bytes(), true) : frame;
    }

    private @Nullable Frame nextDelimited(Input input) {
        boolean hasPriority = priorityAt(start) == Match.YES;
        for (; start + searched < end; searched++) {
            int at = start + searched;
            int allowed = messageBytesMax + (Frame.isTerminator(buffer[at]) ? 2 : 0);
            if (searched >= allowed) return nextOversized();
            Match ends = endAt(at, hasPriority, input);
            if (ends == Match.YES) return take(at);
            if (ends == Match.INCOMPLETE && input != Input.ENDED) return null;
        }
        return input == Input.ENDED ? take(end) : null;
    }

    private Match endAt(int at, boolean hasPriority, Input input) {
        if (buffer[at] == 0) return Match.YES;
        if (buffer[at] != '\n')
            return senderCounts && !hasPriority && at > start && !isDigit(buffer[at - 1])
                    ? countAt(at)
                    : Match.NO;
        if (!hasPriority || (at + 1 == end && input == Input.PAUSED)) return Match.YES;
        Match priority = priorityAt(at + 1);
        if (priority != Match.NO) return priority;
        Match count = countAt(at + 1);
        return count != Match.NO ? count : BareHeader.at(buffer, at + 1, end);
    }

    /** Ends a frame at its last line break, which loses nothing. A single line is truncated. */
    private Frame nextOversized() {
        for (int at = start + searched; at > start; at--) {
            if (buffer[at] == '\n' || buffer[at] == 0) return take(at);
        }
        skipsLine = true;
        return new Frame(take(start + searched + 1).bytes(), true);
    }

    private Frame take(int to) {
        Frame frame = Frame.copyOf(buffer, start, to, messageBytesMax);
        start = to;
        searched = 0;
        return frame;
    }

    private Match countAt(int at) {
        int space = skipDigits(at, COUNT_DIGITS_MAX);
        if (space == end) return Match.INCOMPLETE;
        return space > at && buffer[space] == ' ' ? priorityAt(space + 1) : Match.NO;
    }

    private Match priorityAt(int at) {
        if (at == end) return Match.INCOMPLETE;
        if (buffer[at] != '<') return Match.NO;
        int close = skipDigits(at + 1, PRIORITY_DIGITS_MAX);
        if (close == end) return Match.INCOMPLETE;
        return close > at + 1 && buffer[close] == '>' ? Match.YES : Match.NO;
    }

    private int skipDigits(int from, int digitsMax) {
        int at = from;
        while (at < end && at - from < digitsMax && isDigit(buffer[at])) at++;
        return at;
    }

    private static boolean isDigit(byte character) {
        return character >= '0' && character <= '9';
    }
}
