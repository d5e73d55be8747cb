package io.lynse.http.search;

import io.lynse.http.codec.JsonObject;
import io.lynse.http.codec.JsonOut;
import io.lynse.http.route.HitWindow;
import io.lynse.http.route.RequestValues;
import io.lynse.http.route.RouteContext;
import io.lynse.model.filter.Condition;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;
import io.lynse.model.text.TextQuery;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Parses the parameters and builds the results that the search controllers share. */
final class SearchJson {

    private static final int TEXT_CHARS_MAX = 65_536;
    private static final int TEXT_FIELDS_MAX = 256;
    private static final int TEXT_FIELDS_CHARS_MAX = 16_384;

    private SearchJson() {}

    static Query.Options options(JsonObject body, int k) {
        return new Query.Options(
                        k,
                        body.flag("return_fields", false),
                        body.nonNegativeInt("nprobe", RequestValues.BEAM_DEFAULT))
                .where(RequestValues.condition(body.textOrNull("where")));
    }

    static TextQuery textQuery(JsonObject body, String key, Query.Options options) {
        String text = body.text(key);
        requireAtMost(key, text.length(), TEXT_CHARS_MAX, "characters");
        List<String> fields = body.has("text_fields") ? body.texts("text_fields") : List.of();
        requireAtMost("text_fields", fields.size(), TEXT_FIELDS_MAX, "names");
        requireAtMost(
                "text_fields",
                fields.stream().mapToLong(String::length).sum(),
                TEXT_FIELDS_CHARS_MAX,
                "characters");
        return new TextQuery(text, fields, options.k(), options.withFields(), options.where());
    }

    private static void requireAtMost(String field, long count, int max, String unit) {
        if (count > max) {
            throw RouteContext.invalid(
                    field,
                    "Invalid argument: "
                            + field
                            + " has "
                            + count
                            + " "
                            + unit
                            + ", but the limit is "
                            + max);
        }
    }

    /**
     * Returns the {@code items} object of a response.
     *
     * @param hits the hits within the window
     */
    static Map<String, Object> items(
            Hits hits, HitWindow window, boolean withFields, String index) {
        var items = new TreeMap<String, Object>();
        items.put("k", window.k());
        items.put("ids", hits.ids());
        items.put("scores", hits.scores());
        items.put(
                "fields",
                withFields
                        ? (JsonOut.Part) out -> out.fields(hits.fields(), hits.size())
                        : List.of());
        items.put("index", index);
        return items;
    }

    /** Returns the filter of the rows that IDF weights count, or null for all rows. */
    static @Nullable Condition idfCorpus(JsonObject body) {
        Condition corpus = RequestValues.condition(body.textOrNull("idf_where"));
        if (corpus != null && !body.flag("idf", false))
            throw RouteContext.invalid("idf_where", "Invalid argument: idf_where requires idf");
        return corpus;
    }
}
