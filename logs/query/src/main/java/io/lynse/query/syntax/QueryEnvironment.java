package io.lynse.query.syntax;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the meaning of a query depends on, besides its text. The coordinator sends it to the shards,
 * so that all of them compile the same query.
 *
 * @param zone the time zone of the request, or null if it names none
 * @param now the start of the query
 * @param results the rows of the subqueries that have run, by the position of the subquery
 * @param derivesLevel false if {@code detected_level} is only a stored field, as in release 0.7.0
 */
public record QueryEnvironment(
        @Nullable ZoneId zone,
        Instant now,
        Map<Integer, List<Map<String, Object>>> results,
        boolean derivesLevel) {
    public static final QueryEnvironment DEFAULT = new QueryEnvironment(null, Instant.EPOCH);

    public QueryEnvironment(@Nullable ZoneId zone, Instant now) {
        this(zone, now, Map.of(), true);
    }

    public ZoneId zoneOrUtc() {
        return zone == null ? ZoneOffset.UTC : zone;
    }

    public QueryEnvironment withResult(Subquery subquery, List<Map<String, Object>> rows) {
        var extended = new TreeMap<>(results);
        extended.put(subquery.position(), rows);
        return new QueryEnvironment(zone, now, extended, derivesLevel);
    }

    public QueryEnvironment withoutResults() {
        return new QueryEnvironment(zone, now, Map.of(), derivesLevel);
    }
}
