package io.lynse.query.command;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryThreads;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.budget.Regexes;
import io.lynse.query.logql.LevelField;
import io.lynse.query.syntax.QueryEnvironment;
import io.lynse.query.syntax.QueryNotes;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/** Parses the text of a log query. */
public final class QueryParser {
    static final int CHARS_MAX = 65_536;
    private static final int CACHED_CHARS_MAX = 1024;

    /** A short text can have large regular expressions, or expand to many stages. */
    private static final int CACHED_BYTES_MAX = 64 << 10;

    /**
     * A direct-mapped cache, because the coordinator and each shard parse the same text, once per
     * page. Threads share it without locks: entries are immutable, so a race causes only a miss.
     */
    private static final @Nullable Entry[] RECENT = new Entry[64];

    private record Entry(String text, QueryEnvironment environment, ParsedQuery query) {
        boolean matches(String otherText, QueryEnvironment other) {
            return text.equals(otherText)
                    && Objects.equals(environment.zone(), other.zone())
                    && environment.derivesLevel() == other.derivesLevel()
                    && (!query.usesNow() || environment.now().equals(other.now()));
        }
    }

    private QueryParser() {}

    /**
     * Returns the environment in which {@code detected_level} is only a stored field. That is the
     * given one if the query does not derive the field, so such a query loses no cached result.
     */
    public static QueryEnvironment withStoredLevel(String text, QueryEnvironment environment) {
        if (!text.contains(LevelField.NAME)
                || parse(text, environment.withoutResults()).version() < QueryNotes.LEVEL_VERSION)
            return environment;
        return new QueryEnvironment(
                environment.zone(), environment.now(), environment.results(), false);
    }

    /** Parses a query in the default environment. */
    public static ParsedQuery parse(String text) {
        return parse(text, QueryEnvironment.DEFAULT);
    }

    /**
     * Parses a query. Blank text gives a pipeline without sources and stages.
     *
     * @throws QueryException INVALID_QUERY, UNSUPPORTED_COMMAND or QUERY_TOO_LARGE
     */
    public static ParsedQuery parse(String text, QueryEnvironment environment) {
        if (text.length() > CHARS_MAX) {
            throw new QueryException(
                    QueryException.Code.QUERY_TOO_LARGE,
                    "The query has "
                            + text.length()
                            + " characters. The limit is "
                            + CHARS_MAX
                            + ".",
                    "Shorten the query, or split it into several queries.");
        }
        if (text.length() > CACHED_CHARS_MAX || !environment.results().isEmpty())
            return QueryThreads.parse(() -> PipelineBuilder.build(text, environment));
        int slot = Math.floorMod(text.hashCode(), RECENT.length);
        Entry entry = RECENT[slot];
        if (entry != null && entry.matches(text, environment)) return entry.query;
        return QueryThreads.parse(() -> {
            long mark = QueryWork.mark();
            ParsedQuery query = PipelineBuilder.build(text, environment);
            if (QueryWork.mark() - mark + Regexes.retainedBytes() <= CACHED_BYTES_MAX)
                RECENT[slot] = new Entry(text, environment, query);
            return query;
        });
    }
}
