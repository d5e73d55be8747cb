package io.lynse.query.pattern;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.lynse.memory.MemoryBudget;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryBudget;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

class PatternMinerTest {
    private static final Deadline NEVER = Deadline.after(Duration.ofHours(1), () -> 0);

    @ParameterizedTest
    @CsvSource(
            delimiter = '~',
            quoteCharacter = '`',
            textBlock =
                    """
                    read 12 rows from 10.0.0.1:80.                         ~ read <*> rows from <*>.
                    mail for bob@example.org via mx.example.com            ~ mail for <*> via <*>
                    commit deadbeef took 1.5 ms, id=a7                     ~ commit <*> took <*> <*>, id=<*>
                    GET /users/42/cart                                     ~ GET /users/<*>/cart
                    removed 1 2 3 4 5                                      ~ removed <*> <*>
                    Jun  1 09:02:26 web sshd[7]: session closed            ~ <*> web sshd[<*>]: session closed
                    #033[31mdisk 3 full#033[0m                             ~ disk <*> full
                    用户42登录                                             ~ 用户<*>登录
                    {"ts":1,"msg":"disk 3 full","user":"bob"}              ~ disk <*> full
                    {"log":"{\\"message\\":\\"disk 3 full\\"}\\n"}         ~ disk <*> full
                    {"b":{"c":[1]},"a":"x","d":"two words"}                ~ a=x b.c=<*> d=<*>
                    {"a":1,}                                               ~ {"a":<*>,}
                    2025-01-15T08:00:00Z level=info msg="disk 3 full" a=b  ~ disk <*> full
                    """)
    void valuesBecomeWildcards(String line, String pattern) {
        assertThat(patterns(line)).containsExactly("1 " + pattern);
    }

    @Test
    void linesThatDifferInFewWordsMerge() {
        assertThat(
                        patterns(
                                "user alice logged in",
                                "user bob logged in",
                                "user u7 logged in",
                                "user bob logged out"))
                .containsExactly("3 user <*> logged in", "1 user bob logged out");
    }

    @Test
    void differentOutcomesStayApart() {
        assertThat(
                        patterns(
                                "job a1 op=copy status=failed",
                                "job a2 op=move status=failed",
                                "job a3 op=copy status=success"))
                .containsExactly(
                        "2 job <*> op=<*> status=failed", "1 job <*> op=copy status=success");
    }

    @Test
    void aHeaderNeitherMergesNorSeparatesLines() {
        assertThat(
                        patterns(
                                "2025-01-15 08:00:00 INFO [main] com.shop.App: cache warm",
                                "2025-01-15 08:00:01 INFO [main] com.shop.App: cache cold",
                                "2025-01-15 08:00:02 WARN [main] com.shop.App: cache cold",
                                "2025-01-15 08:00:03 INFO [main] com.shop.App: disk full",
                                "2025-01-15 08:00:04 INFO [pool worker] com.shop.App: disk full"))
                .containsExactly(
                        "2 <**> disk full",
                        "2 <*> <*> [main] com.shop.App: cache cold",
                        "1 <*> INFO [main] com.shop.App: cache warm");
    }

    @Test
    void aStackTraceIsItsFirstLineAndItsException() {
        String java = "request %d failed\njava.io.IOException: %s\n\tat a.B.c(B.java:1)";
        String python = "Traceback (most recent call last):\r\n  File a.py, line 1\r\n%s: x";

        assertThat(
                        patterns(
                                java.formatted(1, "reset"),
                                java.formatted(2, "broken pipe"),
                                python.formatted("KeyError"),
                                python.formatted("ValueError")))
                .containsExactly(
                        "2 request <*> failed … java.io.IOException",
                        "1 Traceback (most recent call last): … KeyError",
                        "1 Traceback (most recent call last): … ValueError");
    }

    @Test
    void aVeryLongLineHasAShortPattern() {
        assertThat(
                        patterns(
                                "dump " + "word ".repeat(200_000),
                                "dump " + "word ".repeat(100_000),
                                "body " + "x".repeat(1_000_000)))
                .containsExactly("2 dump " + "word ".repeat(79) + "…", "1 body …");
    }

    @Test
    void theOrderOfLinesDoesNotMatterAndEveryMaskFitsItsPattern() {
        var random = new Random(1);
        List<String> lines =
                randomLines(
                        random,
                        1500,
                        List.of(
                                "a", "b", "c", "7", "k=x", "k=y", "failed", "INFO", "[t]", "p:",
                                "\n", "<*>", "{", "."));
        List<PatternMiner.Pattern> first = mine(lines, MemoryBudget.unlimited(), NEVER);
        Collections.shuffle(lines, random);

        assertThat(mine(lines, MemoryBudget.unlimited(), NEVER)).isEqualTo(first);
        assertThat(first.stream().mapToLong(PatternMiner.Pattern::count).sum()).isEqualTo(1500);
        for (PatternMiner.Pattern pattern : first) {
            for (String mask : pattern.masks())
                assertThat(LineMask.decode(mask).fits(LineMask.tokensOf(pattern.text())))
                        .as("%s fits %s", mask, pattern.text())
                        .isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "user bob logged in, true",
        "user 7 logged in, true",
        "user bob logged out, false",
        "user bob smith logged in, false",
        "user not logged in, false",
        "'', false"
    })
    void aWildcardStandsForOneToken(String line, boolean fits) {
        assertThat(LineMask.of(line).fits(LineMask.tokensOf("user <*> logged in"))).isEqualTo(fits);
    }

    @Test
    void mergingObeysTheBudget() {
        List<String> lines =
                randomLines(
                        new Random(2), 1000, List.of("abcdefghijklmnopqrstuvwxyz".split("", -1)));

        assertThatExceptionOfType(QueryException.class)
                .isThrownBy(() -> mine(lines, new MemoryBudget("test", 200_000), NEVER))
                .extracting(QueryException::code)
                .isEqualTo(QueryException.Code.QUERY_MEMORY_EXCEEDED);
        assertThatExceptionOfType(QueryException.class)
                .isThrownBy(
                        () -> mine(lines, MemoryBudget.unlimited(), Deadline.after(Duration.ZERO)))
                .extracting(QueryException::code)
                .isEqualTo(QueryException.Code.QUERY_TIMEOUT);
    }

    private static List<String> randomLines(Random random, int count, List<String> words) {
        List<String> lines = new ArrayList<>();
        while (lines.size() < count)
            lines.add(
                    String.join(
                            " ",
                            random.ints(1 + random.nextInt(8), 0, words.size())
                                    .mapToObj(words::get)
                                    .toList()));
        return lines;
    }

    private static List<String> patterns(String... lines) {
        return mine(Stream.of(lines).toList(), MemoryBudget.unlimited(), NEVER).stream()
                .map(pattern -> pattern.count() + " " + pattern.text())
                .toList();
    }

    private static List<PatternMiner.Pattern> mine(
            List<String> lines, MemoryBudget memory, Deadline deadline) {
        Map<String, Long> counts = new LinkedHashMap<>();
        for (String line : lines) counts.merge(LineMask.of(line).encode(), 1L, Long::sum);
        try (var budget = new QueryBudget(memory, deadline)) {
            return PatternMiner.mine(counts, PatternMiner.DEFAULT_SIMILARITY, budget);
        }
    }
}
