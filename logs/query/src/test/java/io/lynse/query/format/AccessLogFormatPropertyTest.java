package io.lynse.query.format;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares the parser with a regular expression for the format, on lines with random edits. */
class AccessLogFormatPropertyTest {
    private static final String QUOTED = "\"((?:[^\"\\\\]|\\\\.)*+)\"";
    private static final Pattern LINE =
            Pattern.compile(
                    "(\\S+) (\\S+) (\\S+) \\[([^]]*)] %s (\\d+|-) (\\d++|-)(?: %s %s)?"
                            .formatted(QUOTED, QUOTED, QUOTED));
    private static final List<String> GROUPS =
            List.of(
                    "client_ip ident user timestamp request status bytes referer user_agent"
                            .split(" "));
    private static final List<String> INSERTIONS =
            List.of("", " ", "\t", "\"", "\\", "[", "]", "-", "0", "é", "9".repeat(18));

    @Test
    void agreesWithTheRegularExpression() {
        long seed = Long.getLong("lynse.seed", 1);
        var random = new Random(seed);
        int matches = 0;
        for (int round = 0; round < Integer.getInteger("lynse.seeds", 1) * 2_000; round++) {
            var line = new StringBuilder("h - u [t z] \"GET /a P\" 200 5 \"r\" \"a b\" x");
            for (int left = random.nextInt(4); left > 0; left--) {
                int at = random.nextInt(line.length());
                line.replace(
                        at,
                        at + random.nextInt(3),
                        INSERTIONS.get(random.nextInt(INSERTIONS.size())));
            }
            var fields = new HashMap<String, Object>();

            AccessLogFormat.COMBINED_WITH_DASHES.read(line.toString(), fields::put);

            assertThat(fields).as("lynse.seed=%d: %s", seed, line).isEqualTo(reference(line));
            if (!fields.isEmpty()) matches++;
        }
        assertThat(matches).isGreaterThan(500);
    }

    private static Map<String, Object> reference(CharSequence line) {
        var fields = new HashMap<String, Object>();
        Matcher match = LINE.matcher(line);
        if (!match.lookingAt()) return fields;
        for (int group = 1; group <= GROUPS.size(); group++) {
            if (match.group(group) != null) fields.put(GROUPS.get(group - 1), match.group(group));
        }
        Fields.putRequest(fields::put, match.group(5));
        for (String name : List.of("status", "bytes")) {
            String text = String.valueOf(fields.remove(name));
            if (!text.equals("-") && new BigInteger(text).bitLength() < Long.SIZE)
                fields.put(name, Long.valueOf(text));
        }
        return fields;
    }
}
