package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.expression.CompiledSearch;
import io.lynse.query.expression.Row;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.SearchCondition;
import io.lynse.query.transform.ChunkFilter;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The command {@code search}, and the search that starts a pipeline. */
public record Search(SearchCondition condition) implements Filter {
    static List<Stage> parse(Arguments arguments) {
        SearchCondition condition = arguments.search();
        boolean hasOnlyTimeRange = condition.equals(new SearchCondition.All(List.of()));
        return hasOnlyTimeRange ? List.of() : List.of(new Search(condition));
    }

    /** A word can match the value of any field. */
    @Override
    public @Nullable Collection<String> reads() {
        Set<String> fields = CompiledSearch.of(condition).fields();
        return fields.contains(LogEvent.RAW) ? null : fields;
    }

    @Override
    public List<String> expects() {
        return CompiledSearch.of(condition).fields().stream().sorted().toList();
    }

    @Override
    public Predicate<Row> compile() {
        return CompiledSearch.of(condition)::matches;
    }

    @Override
    public ChunkFilter chunkFilter() {
        return ChunkFilter.of(condition);
    }
}
