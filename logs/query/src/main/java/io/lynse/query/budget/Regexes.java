package io.lynse.query.budget;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;

import io.lynse.query.api.QueryException;

/**
 * Compiles and matches the regular expressions of a query within its time and memory. RE2/J cannot
 * be cancelled, so an expensive match reads its text through a sequence that counts the work.
 */
public final class Regexes {
    /** A match of at most this many steps runs without a checkpoint. */
    private static final long UNCHECKED_STEPS_MAX = 1 << 21;

    private static final long READS_MAX = 1L << 26;

    /** The patterns of an ordinary query compile even while other queries use all memory. */
    private static final int FREE_BYTES = 64 << 10;

    private static final int INSTRUCTION_BYTES = 128;

    /** Each of the two threads of an instruction stores the start and the end of every group. */
    private static final int GROUP_BYTES = 4 * Integer.BYTES;

    private static final int UNICODE_CLASS_BYTES = 6 << 10;
    private static final int COMPILE_STEPS_PER_CHAR = 256;

    private Regexes() {}

    /** Compiles a pattern once for the current query, which is charged for it until it ends. */
    public static Pattern compile(String regex) {
        QueryWork work = QueryWork.current();
        if (work == null) return Pattern.compile(regex);
        Pattern pattern = work.budget().patterns.get(regex);
        if (pattern != null) return pattern;
        pattern = compileUncharged(regex);
        retain(heapBytes(pattern));
        work.budget().patterns.put(regex, pattern);
        return pattern;
    }

    /** Compiles a pattern for a caller that charges its memory with {@link #retain}. */
    public static Pattern compileUncharged(String regex) {
        QueryWork.count((long) COMPILE_STEPS_PER_CHAR * regex.length());
        Pattern pattern = Pattern.compile(regex);
        QueryWork.count((long) QueryWork.ITEM_STEPS * pattern.programSize());
        return pattern;
    }

    /** Charges the memory of a pattern to the current query, until the query ends. */
    public static void retain(long bytes) {
        QueryWork work = QueryWork.current();
        if (work == null) return;
        long charged = work.budget().patternBytes.addAndGet(bytes) - FREE_BYTES;
        if (charged > 0) work.reserve(Math.min(bytes, charged));
    }

    /** Returns the memory of the patterns that the current query has compiled. */
    public static long retainedBytes() {
        return QueryWork.required().budget().patternBytes.get();
    }

    /** Estimates the heap size of a pattern and of the state of one match. */
    public static long heapBytes(Pattern pattern) {
        String regex = pattern.pattern();
        long bytes =
                (long) pattern.programSize()
                        * (INSTRUCTION_BYTES + GROUP_BYTES * pattern.groupCount());
        for (int at = regex.indexOf('\\'); at >= 0; at = regex.indexOf('\\', at + 2)) {
            if (regex.regionMatches(true, at + 1, "p", 0, 1)) bytes += UNICODE_CLASS_BYTES;
        }
        return bytes;
    }

    /** Returns a matcher for one search. */
    public static Matcher matcher(Pattern pattern, String text) {
        return matcher(pattern, text, text.length() + 1L);
    }

    /**
     * Returns a matcher for all matches. Each search can read far beyond its match, as {@code
     * a*b|a} does. The matcher throws QUERY_TOO_LARGE if it reads too many characters.
     */
    public static Matcher repeatedMatcher(Pattern pattern, String text) {
        return matcher(pattern, text, (text.length() + 1L) * text.length() / 2);
    }

    private static Matcher matcher(Pattern pattern, String text, long readsMax) {
        long stepsPerRead = pattern.programSize() * (1L + pattern.groupCount() / 16);
        if (readsMax > UNCHECKED_STEPS_MAX / stepsPerRead)
            return pattern.matcher(new CountedText(text, stepsPerRead));
        QueryWork.count(readsMax * stepsPerRead);
        return pattern.matcher(text);
    }

    private static final class CountedText implements CharSequence {
        private final String text;
        private final long stepsPerRead;
        private long reads;

        CountedText(String text, long stepsPerRead) {
            this.text = text;
            this.stepsPerRead = stepsPerRead;
        }

        @Override
        public char charAt(int index) {
            QueryWork.count(stepsPerRead);
            if (++reads <= READS_MAX) return text.charAt(index);
            throw new QueryException(
                    QueryException.Code.QUERY_TOO_LARGE,
                    "Matching a regular expression against one value reads more than "
                            + READS_MAX
                            + " characters.",
                    "Use a more specific expression, or shorten the value with substr.");
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
