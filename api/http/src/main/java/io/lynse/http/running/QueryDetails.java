package io.lynse.http.running;

import io.lynse.http.codec.JsonObject;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.filter.Condition;
import io.lynse.query.command.CommandKind;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * What the list of queries and the slow query log show about a query. Any part can be absent.
 *
 * @param k the number of hits of a search
 * @param source returns the query text or the filter; called only if the text is shown, and from
 *     any thread
 */
public record QueryDetails(
        @Nullable String database,
        @Nullable String collection,
        @Nullable Integer k,
        Supplier<@Nullable String> source) {

    /** Longer texts are truncated. */
    public static final int TEXT_CHARS_MAX = 2_000;

    static final QueryDetails NONE = ofText(null);
    static final String HIDDEN = "(hidden: the query may be a deletion)";

    private static final Pattern DELETE = Pattern.compile("(?i)delete");

    public QueryDetails {
        database = truncate(database);
        collection = truncate(collection);
    }

    /** Describes a search of a collection. */
    public static QueryDetails ofSearch(CollectionName name, int k, @Nullable Condition where) {
        return new QueryDetails(
                name.database(), name.collection(), k, () -> where == null ? null : where.text());
    }

    /** Describes a request of the vector API by its members, which need not be valid. */
    public static QueryDetails ofBody(JsonObject body) {
        String where = body.raw("where") instanceof String text ? text : null;
        return new QueryDetails(
                body.raw("database_name") instanceof String name ? name : null,
                body.raw("collection_name") instanceof String name ? name : null,
                body.raw("k") instanceof Number k ? k.intValue() : null,
                () -> where);
    }

    /** Describes a query in a language that cannot delete. */
    public static QueryDetails ofText(@Nullable String text) {
        return new QueryDetails(null, null, null, () -> text);
    }

    /** Describes a pipe query. The text of a deletion is hidden, because it names what to erase. */
    public static QueryDetails ofLogQuery(String text) {
        return new QueryDetails(null, null, null, () -> mayDelete(text) ? HIDDEN : text);
    }

    /** An invalid query with the word counts as a deletion, and so does one too long to check. */
    private static boolean mayDelete(String text) {
        if (!DELETE.matcher(text).find()) return false;
        try {
            return text.length() > TEXT_CHARS_MAX || CommandKind.writes(text);
        } catch (RuntimeException invalid) {
            return true;
        }
    }

    @Nullable String text() {
        return truncate(source.get());
    }

    private static @Nullable String truncate(@Nullable String text) {
        if (text == null || text.length() <= TEXT_CHARS_MAX) return text;
        boolean splitsPair = Character.isHighSurrogate(text.charAt(TEXT_CHARS_MAX - 1));
        return text.substring(0, splitsPair ? TEXT_CHARS_MAX - 1 : TEXT_CHARS_MAX) + "...";
    }
}
