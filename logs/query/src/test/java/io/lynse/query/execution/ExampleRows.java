package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.query.api.QueryException;

import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;

/** Runs commands on a few events, which alternate between two shards. */
final class ExampleRows implements AutoCloseable {
    private final TwoShards shards = new TwoShards();
    private int count;

    /** Adds an event with these names and values. */
    ExampleRows add(Object... fields) {
        (count % 2 == 0 ? shards.a : shards.b).append(InMemoryShard.event(count++, fields));
        return this;
    }

    TwoShards.Answer run(String commands) {
        return shards.run("| " + commands);
    }

    /** Returns the rows as text, with sorted names and without the built-in fields. */
    String text(String commands) {
        var rows = new ArrayList<String>();
        for (Map<String, Object> row : run(commands).rows()) {
            var fields = new TreeMap<>(row);
            fields.keySet().removeIf(name -> name.startsWith("_") || name.equals("index"));
            rows.add(fields.toString());
        }
        return String.join(" ", rows);
    }

    /** Asserts that the commands are refused as invalid. */
    void assertInvalid(String... queries) {
        for (String commands : queries) {
            assertThatThrownBy(() -> run(commands), "%s", commands)
                    .isInstanceOfSatisfying(
                            QueryException.class,
                            error ->
                                    assertThat(error.code())
                                            .isEqualTo(QueryException.Code.INVALID_QUERY));
        }
    }

    @Override
    public void close() {
        shards.close();
    }
}
