package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.FieldType;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Integers of any size and digit strings keep every digit. */
class ExactIntegersTest {
    private static final String WIDE = "12345678901234567890123";
    private static final String NEXT = "12345678901234567890124";
    private static final List<Object> ASCENDING =
            List.of(
                    "-" + NEXT,
                    "-" + WIDE,
                    Long.MIN_VALUE,
                    9007199254740992L,
                    9007199254740993L,
                    Long.MAX_VALUE,
                    "9223372036854775808",
                    "18446744073709551614",
                    "18446744073709551615",
                    WIDE,
                    NEXT,
                    "9".repeat(400),
                    "1" + "0".repeat(400));

    private final TwoShards shards = new TwoShards();

    @AfterEach
    void close() {
        shards.close();
    }

    /** Stores each value on both shards, in reverse order. */
    private void store(List<?> values) {
        for (int i = 0; i < values.size(); i++) {
            shards.a.append(InMemoryShard.event(100 - i, "id", values.get(i)));
            shards.b.append(InMemoryShard.event(100 - i, "id", values.get(i)));
        }
    }

    private List<@Nullable Object> ids(String query) {
        return shards.run(query).column("id");
    }

    @Test
    void eachIntegerEqualsOnlyItself() {
        store(ASCENDING);

        for (Object id : ASCENDING) {
            for (String query :
                    List.of(
                            "id=%s",
                            "id IN (1, %s)",
                            "id>=%1$s id<=%1$s",
                            "| where id = %s",
                            "| where id = \"%s\"",
                            "| where id in (1, %s)",
                            "| where tonumber(id) = %s",
                            "| where not (id < %1$s or id > %1$s)"))
                assertThat(ids(query.formatted(id))).as(query, id).containsExactly(id, id);
        }
    }

    @Test
    void integersSortAndGroupByAllDigits() {
        store(ASCENDING);

        assertThat(ids("| sort id | dedup id")).isEqualTo(ASCENDING);
        assertThat(ids("| dedup id | sort -id")).isEqualTo(ASCENDING.reversed());
        assertThat(ids("| stats count by id")).isEqualTo(ASCENDING);
        assertThat(ids("| top 20 id")).isEqualTo(ASCENDING);
        assertThat(
                        shards.run(
                                        "| stats dc(id) as n, values(id) as all, min(id) as low,"
                                                + " max(id) as high")
                                .rows())
                .containsExactly(
                        Map.of(
                                "n",
                                13L,
                                "all",
                                ASCENDING,
                                "low",
                                ASCENDING.getFirst(),
                                "high",
                                ASCENDING.getLast()));
    }

    @Test
    void integerResultsWithin64BitsAreExact() {
        store(List.of(WIDE, NEXT));

        assertThat(ids("| stats range(id) as id")).containsExactly(1L);
        assertThat(ids("| dedup id | eval id = id % 10")).containsExactly(4L, 3L);
        assertThat(ids("| head 1 | eval id = " + WIDE)).containsExactly(WIDE);
        assertThat(ids("| head 1 | eval id = null | fillnull value=" + WIDE + " id"))
                .containsExactly(WIDE);
        assertThat(ids("| stats sum(id) as id")).containsExactly(4 * Double.parseDouble(WIDE));
    }

    @Test
    void stringsThatLookLikeEqualNumbersStayDistinct() {
        List<Object> texts =
                List.of("0e12", "0e34", "1.1", "1.10", "007", "7", "100000", "1e5", "12e3456");
        store(texts);

        assertThat(ids("| stats count by id")).isEqualTo(texts);
        for (Object id : texts) {
            assertThat(ids("id=" + id)).containsExactly(id, id);
            assertThat(ids("| where id = \"" + id + "\"")).containsExactly(id, id);
        }
        assertThat(ids("| where id = 7 | stats count by id")).containsExactly("007", "7");
    }

    @Test
    void integersThatWereStoredAsDoublesKeepTheirDigits() {
        shards.a.append(
                InMemoryShard.event(1).set("id", FieldType.DOUBLE, WIDE),
                InMemoryShard.event(2).set("id", FieldType.DOUBLE, NEXT),
                InMemoryShard.event(3).set("id", FieldType.DOUBLE, "1234567890123456789.5"));
        shards.b.append(InMemoryShard.event(4, "id", WIDE));

        assertThat(ids("| stats count by id")).containsExactly(1.2345678901234568E18, WIDE, NEXT);
        assertThat(ids("id=" + WIDE)).containsExactly(WIDE, WIDE);
    }
}
