package io.lynse.http.route;

import io.lynse.backend.CatalogOperations;
import io.lynse.embeddings.TextVectors;
import io.lynse.http.codec.BinaryRequest;
import io.lynse.http.codec.JsonReader;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.limit.Limits;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.model.search.Query;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * One vector search, parsed from a JSON or binary request.
 *
 * @param field the named vector field, or null for the main vector
 * @param rounding the step to which scores are rounded, or 0 for no rounding
 */
record SearchRequest(
        CollectionName name,
        @Nullable String field,
        Query query,
        HitWindow window,
        double rounding,
        ReadContext readContext) {

    private static final double EPS_DEFAULT = 1e-4;

    static SearchRequest read(
            JsonReader json,
            QueryParameters parameters,
            Limits limits,
            CatalogOperations catalog,
            TextVectors textVectors,
            RequestMemory memory,
            Deadline deadline) {
        String database = null;
        String collection = null;
        float[] vector = null;
        String text = null;
        String field = null;
        int k = HitWindow.K_DEFAULT;
        int offset = 0;
        int beam = RequestValues.BEAM_DEFAULT;
        boolean allowPartial = false;
        boolean withFields = false;
        boolean approx = false;
        double eps = EPS_DEFAULT;
        Condition where = null;
        String consistency = null;
        String from = null;
        for (String key; (key = json.nextKey()) != null; ) {
            switch (key) {
                case "database_name" -> database = json.text();
                case "collection_name" -> collection = json.text();
                case "vector" -> vector = json.vector();
                case "query_text" -> text = json.textOrNull();
                case "k" -> k = json.nonNegativeInt(HitWindow.K_DEFAULT);
                case "offset" -> offset = json.nonNegativeInt(0);
                case "nprobe" -> beam = json.nonNegativeInt(RequestValues.BEAM_DEFAULT);
                case "return_fields" -> withFields = json.flag(false);
                case "approx" -> approx = json.flag(false);
                case "eps" -> eps = json.real();
                case "where" -> where = RequestValues.condition(json.textOrNull());
                case "vector_field" -> field = RequestValues.namedField(json.textOrNull());
                case ReadOptions.ALLOW_PARTIAL -> allowPartial = json.flag(false);
                case ReadOptions.CONSISTENCY -> consistency = json.textOrNull();
                case ReadOptions.READ_FROM -> from = json.textOrNull();
                default -> json.skip();
            }
        }
        if (database == null) throw json.missing("database_name");
        if (collection == null) throw json.missing("collection_name");
        if (vector == null && text == null) throw json.missing("vector");
        if (vector != null && text != null)
            throw RouteContext.invalid("query_text", "send vector or query_text, not both");
        var window = HitWindow.of(limits, "k", k, offset);
        Query.Options options = new Query.Options(window.end(), withFields, beam).where(where);
        ReadContext readContext =
                ReadOptions.ofSearch(parameters, consistency, from, allowPartial).skipping(offset);
        CollectionName name = catalog.resolve(new CollectionName(database, collection));
        if (vector == null)
            vector =
                    textVectors.ofQuery(
                            name, field, Objects.requireNonNull(text), memory, deadline);
        return new SearchRequest(
                name,
                field,
                new Query(vector, options),
                window,
                rounding(approx, eps, options),
                readContext);
    }

    static SearchRequest read(
            QueryParameters parameters, ByteBuffer body, Limits limits, CatalogOperations catalog) {
        CollectionName name = catalog.resolve(parameters.collection());
        int dimension = parameters.nonNegativeInt("dim");
        var window = HitWindow.of(limits, parameters);
        Query.Options options = options(parameters, window);
        String field = RequestValues.namedField(parameters.textOrNull("vector_field"));
        double rounding =
                rounding(
                        parameters.flag("approx", false),
                        parameters.real("eps", EPS_DEFAULT),
                        options);
        float[] vector =
                BinaryRequest.vectors(body, "dim", 1, dimension, BinaryRequest.encoding(parameters))
                        .row(0);
        return new SearchRequest(
                name,
                field,
                new Query(vector, options),
                window,
                rounding,
                ReadOptions.ofSearch(parameters, null, null, false).skipping(window.offset()));
    }

    /** Parses the options that single and batch searches share. */
    static Query.Options options(QueryParameters parameters, HitWindow window) {
        return new Query.Options(
                        window.end(),
                        parameters.flag("return_fields", false),
                        parameters.nonNegativeInt("nprobe", RequestValues.BEAM_DEFAULT))
                .where(RequestValues.condition(parameters.textOrNull("where")));
    }

    /** Returns the rounding step. As in LynseDB, a filtered search returns exact scores. */
    private static double rounding(boolean approx, double eps, Query.Options options) {
        return approx && options.where() == null && Double.isFinite(eps) && eps > 0 ? eps : 0;
    }
}
