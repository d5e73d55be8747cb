package io.lynse.query.logql.pipeline;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.LabelColumns;
import io.lynse.query.logql.label.LabeledLine;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * The parser {@code logfmt}. A malformed pair is skipped, or ends a strict parser with an error.
 */
public sealed interface LogfmtParser extends LineParser {
    /** Extracts all pairs. The first value of a key stays. */
    record AllPairs(boolean strict, boolean keepsEmpty, LabelDemand demand)
            implements LogfmtParser {
        @Override
        public boolean apply(LabeledLine line) {
            if (demand.isMetBy(line)) return true;
            BiPredicate<String, String> extract =
                    (key, value) -> {
                        if (value.isEmpty() && !keepsEmpty) return true;
                        line.extract(key, value);
                        return !demand.isMetBy(line);
                    };
            if (!readPairs(line.line(), strict, demand, extract)) fail(line);
            return true;
        }

        @Override
        public @Nullable LineParser narrowedTo(LabelDemand other) {
            // Only a strict parser can find an error in the rest of a line.
            LabelDemand needed = strict ? other : other.withoutErrors();
            return needed.isEmpty() ? null : new AllPairs(strict, keepsEmpty, needed);
        }

        @Override
        public boolean extractsAllKeys() {
            return true;
        }
    }

    /**
     * Extracts the named pairs. As in Loki, the last value of a key stays.
     *
     * @param keys for each label, the {@link LabelColumns#spelling} of its key
     * @param wantedKeys the same keys
     */
    record NamedPairs(
            Map<String, String> keys, LabelDemand wantedKeys, boolean strict, LabelDemand demand)
            implements LogfmtParser {
        public static NamedPairs of(List<Map.Entry<String, String>> keys, boolean strict) {
            var spellings = new LinkedHashMap<String, String>();
            for (Map.Entry<String, String> each : keys) {
                String key = each.getValue().replace("\"", "").strip();
                spellings.put(each.getKey(), LabelColumns.spelling(key));
            }
            LabelDemand wantedKeys = LabelDemand.of(Set.copyOf(spellings.values()));
            return new NamedPairs(spellings, wantedKeys, strict, LabelDemand.ALL);
        }

        @Override
        public boolean apply(LabeledLine line) {
            var values = new HashMap<String, String>();
            BiPredicate<String, String> collect =
                    (key, value) -> {
                        QueryWork.allocate(2L * value.length());
                        values.put(LabelColumns.spelling(key), value);
                        return true;
                    };
            boolean isValid = readPairs(line.line(), strict, wantedKeys, collect);
            keys.forEach((name, key) ->
                    line.set(line.extractedName(name), values.getOrDefault(key, "")));
            boolean isComplete = values.size() == keys.size() && demand.isMetBy(line);
            if (!isValid && !isComplete) fail(line);
            return true;
        }

        @Override
        public @Nullable LineParser narrowedTo(LabelDemand other) {
            return other.isEmpty() ? null : new NamedPairs(keys, wantedKeys, strict, other);
        }
    }

    private static void fail(LabeledLine line) {
        LineError.LOGFMT.replace(line, "the line has a malformed key=value pair");
    }

    /**
     * Returns false if a strict parser meets a malformed pair.
     *
     * @param consumer takes each wanted key with its value, and returns false to stop
     */
    private static boolean readPairs(
            String text, boolean strict, LabelDemand keys, BiPredicate<String, String> consumer) {
        for (int at = 0; at < text.length(); ) {
            if (text.charAt(at) <= ' ') {
                at++;
                continue;
            }
            int start = at;
            int keyEnd = wordEnd(text, start);
            int end = pairEnd(text, start, keyEnd);
            at = Math.abs(end);
            if (end < 0 && strict) return false;
            if (end < 0 || !(strict || keys.mayInclude(text, start, keyEnd))) continue;
            String key = text.substring(start, keyEnd);
            String value = value(text, keyEnd, end);
            if (value == null && strict) return false;
            if (value != null && keys.includes(key) && !consumer.test(key, value)) break;
        }
        return true;
    }

    /** Returns the end of the pair, which is negated if the pair is malformed. */
    private static int pairEnd(String text, int start, int keyEnd) {
        if (keyEnd == start || has(text, keyEnd, '"')) return -nextBlank(text, keyEnd);
        if (!has(text, keyEnd, '=')) return keyEnd;
        if (has(text, keyEnd + 1, '"')) {
            int at = keyEnd + 2;
            while (at < text.length() && text.charAt(at) != '"')
                at += text.charAt(at) == '\\' ? 2 : 1;
            return at < text.length() ? at + 1 : -at;
        }
        int end = wordEnd(text, keyEnd + 1);
        return end < text.length() && text.charAt(end) > ' ' ? -nextBlank(text, end) : end;
    }

    /** Returns null if the value has an invalid escape. */
    private static @Nullable String value(String text, int keyEnd, int end) {
        if (end == keyEnd) return "";
        String value =
                has(text, keyEnd + 1, '"')
                        ? Escapes.decode(text.substring(keyEnd + 2, end - 1), true)
                        : text.substring(keyEnd + 1, end);
        return value == null ? null : Escapes.withoutReplacementCharacters(value);
    }

    private static boolean has(String text, int at, char wanted) {
        return at < text.length() && text.charAt(at) == wanted;
    }

    private static int wordEnd(String text, int start) {
        for (int at = start; at < text.length(); at++) {
            char next = text.charAt(at);
            if (next <= ' ' || next == '=' || next == '"') return at;
        }
        return text.length();
    }

    private static int nextBlank(String text, int start) {
        int at = start;
        while (at < text.length() && text.charAt(at) > ' ') at++;
        return at;
    }
}
