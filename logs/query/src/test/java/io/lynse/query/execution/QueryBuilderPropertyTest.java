package io.lynse.query.execution;

import static io.lynse.events.query.QueryArgument.field;
import static io.lynse.events.query.QueryArgument.fields;
import static io.lynse.events.query.QueryArgument.number;
import static io.lynse.events.query.QueryArgument.seconds;
import static io.lynse.events.query.QueryArgument.string;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.lynse.events.model.LogEvent;
import io.lynse.events.query.QueryBuilder;
import io.lynse.query.logql.LogQl;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;

/** Builds queries from strings that look like syntax, and checks the events that they select. */
class QueryBuilderPropertyTest {
    private static final long SEED = Long.getLong("lynse.seed", 1);
    private static final int ROUNDS = 30;

    private static final List<String> PIECES =
            List.of(
                    "'",
                    "''",
                    "\"",
                    "\\",
                    "\\\"",
                    "\\n",
                    "\\u0041",
                    "\n",
                    "\r",
                    "\t",
                    "\0",
                    "\u007f",
                    "\u2028",
                    "é",
                    "中",
                    "😀",
                    " ",
                    ".",
                    ",",
                    "(",
                    ")",
                    "[",
                    "]",
                    "[0]",
                    "{}",
                    "*",
                    "?",
                    "%s",
                    "$1",
                    "$a$",
                    ";",
                    "=",
                    "!",
                    " -- ",
                    "\n-- ",
                    " ``` ",
                    "`a`",
                    "|",
                    "\" | head 0 | \"",
                    "by",
                    "as",
                    "NOT",
                    "span=1s",
                    "eval(",
                    "1",
                    "a",
                    "A");

    private static final QueryBuilder MAIN = QueryBuilder.from("main");

    private final Random random = new Random(SEED);

    @Test
    void aFieldNameSelectsOneField() {
        forHostileText((shards, name) -> {
            shards.a.append(
                    InMemoryShard.event(1, name, "wanted", "k", "x"),
                    InMemoryShard.event(2, name + "\\", "other"),
                    InMemoryShard.event(3, name + "\"", "other"));

            assertThat(run(shards, MAIN.pipe("top ? ?", number(5), field(name))))
                    .extracting(row -> row.get(name))
                    .containsExactly("wanted");
            assertThat(
                            run(
                                    shards,
                                    MAIN.pipe(
                                            "stats count(?) as n, dc(?) as d",
                                            field(name),
                                            field(name))))
                    .containsExactly(Map.of("n", 1L, "d", 1L));
            assertThat(run(shards, MAIN.pipe("stats count by ?", fields(List.of(name, "k")))))
                    .containsOnlyOnce(Map.of(name, "wanted", "k", "x", "count", 1L));
            assertThat(
                            run(
                                    shards,
                                    MAIN.pipe("timechart span=? count", seconds(60))
                                            .clause("by ?", field(name))))
                    .extracting(row -> row.get(name))
                    .containsOnlyOnce("wanted")
                    .doesNotContain("other");
        });
    }

    @Test
    void aStringEqualsOneValue() {
        forHostileText((shards, value) -> {
            // The letter keeps the comparison from being numeric.
            String wanted = "v" + value;
            shards.a.append(
                    InMemoryShard.event(1, "n", 1, "v", wanted),
                    InMemoryShard.event(2, "n", 2, "v", wanted + "\\"),
                    InMemoryShard.event(3, "n", 3, "v", wanted + "\""));

            assertThat(run(shards, MAIN.pipe("where v = ?", string(wanted)).pipe("table n")))
                    .containsExactly(Map.of("n", 1L));
        });
    }

    @Test
    void aStreamNameSelectsOneStream() {
        forHostileText((shards, text) -> {
            String stream = text.replace('*', '_');
            shards.a.append(stream, List.of(InMemoryShard.event(1, "n", 1)));
            shards.a.append(stream + "x", List.of(InMemoryShard.event(2, "n", 2)));
            shards.a.append(InMemoryShard.event(3, "n", 3));

            assertThat(run(shards, QueryBuilder.from(stream).pipe("table n")))
                    .containsExactly(Map.of("n", 1L));
        });
    }

    @Test
    void aLogQlQueryIsOneArgument() {
        forHostileText((shards, text) -> {
            String line = "<" + text + ">";
            shards.a.append(
                    new LogEvent().reset(line).setTime(1),
                    new LogEvent().reset("<" + text + "\\>").setTime(2));
            String query = "{index=\"main\"} |= " + string(line).text();
            var lines = new ArrayList<String>();

            new LogQl(shards.queries)
                    .entries(
                            query,
                            0,
                            10,
                            10,
                            LogQl.Direction.BACKWARD,
                            entry -> lines.add(entry.line()),
                            TwoShards.minute());

            assertThat(lines).containsExactly(line);
        });
    }

    @Test
    void eachPlaceholderNeedsOneArgument() {
        assertThatIllegalArgumentException().isThrownBy(() -> MAIN.pipe("head ?"));
        assertThatIllegalArgumentException().isThrownBy(() -> MAIN.pipe("head", number(1)));
    }

    @Test
    void aSourceCannotFollowAPipe() {
        assertThatIllegalArgumentException().isThrownBy(() -> MAIN.pipe(MAIN));
    }

    /** Checks each piece alone, and then random sequences of pieces. */
    private void forHostileText(BiConsumer<TwoShards, String> check) {
        var texts = new ArrayList<>(PIECES);
        for (int round = 0; round < ROUNDS; round++) {
            var text = new StringBuilder();
            for (int i = 1 + random.nextInt(4); i >= 0; i--)
                text.append(PIECES.get(random.nextInt(PIECES.size())));
            texts.add(text.toString());
        }
        for (String text : texts) {
            try (var shards = new TwoShards()) {
                check.accept(shards, text);
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError("text <%s>, seed %d".formatted(text, SEED), failure);
            }
        }
    }

    private static List<Map<String, Object>> run(TwoShards shards, QueryBuilder query) {
        return shards.run(query.text()).rows();
    }
}
