package io.lynse.query.logql.syntax;

import io.lynse.events.model.LogEvent;
import io.lynse.query.logql.label.StoredLabel;

import java.util.List;

/**
 * Adds a matcher on the tenant label to the selectors of a query, because shards receive only its
 * text. The matcher is not what limits the query to its tenants: the scope does that.
 *
 * <p>For several tenants, the matcher makes the label part of the result. For one tenant, it makes
 * a selector with {@code index} read the tenant's stream, in which that label can be the client's.
 */
public final class TenantSelectors {
    private TenantSelectors() {}

    /**
     * Returns the query for the given tenants. An invalid query is refused before it is changed, so
     * that the error has the position in the client's text.
     *
     * @param tenants distinct stream names
     */
    public static String add(String query, List<String> tenants) {
        boolean several = tenants.size() > 1;
        if (tenants.isEmpty() || (!several && !query.contains(LogEvent.INDEX))) return query;
        if (LogQlParser.isLogQuery(query)) LogQlParser.parseLogQuery(query);
        else LogQlParser.parseMetricQuery(query);

        String matcher = StoredLabel.TENANT + (several ? "!=``" : "=`" + tenants.getFirst() + "`");
        var in = new LogQlScanner(query, LogQlContext.DETACHED);
        var result = new StringBuilder();
        int copied = 0;
        while (in.mark() < query.length()) {
            if (!skipToken(in, query).equals("{")) continue;
            int start = in.mark();
            boolean empty = in.at("}");
            boolean namesIndex = false;
            while (!in.at("}")) namesIndex |= skipToken(in, query).equals(LogEvent.INDEX);
            if (!several && !namesIndex) continue;
            result.append(query, copied, start).append(matcher).append(empty ? "" : ",");
            copied = start;
        }
        return result.append(query, copied, query.length()).toString();
    }

    /** Returns a name or a symbol, and an empty string for a literal. */
    private static String skipToken(LogQlScanner in, String query) {
        if (in.atName()) return in.name();
        if (in.atString()) return in.string(_ -> "");
        if (in.atQuantity()) return in.quantity("a number", _ -> "");
        String symbol = query.substring(in.mark(), in.mark() + 1);
        in.expect(symbol);
        return symbol;
    }
}
