package io.lynse.http.route;

import io.lynse.http.codec.BinaryRequest;
import io.lynse.http.codec.JsonReader;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.limit.Limits;
import io.lynse.model.CollectionName;
import io.lynse.model.Condition;
import io.lynse.model.Query;
import io.lynse.model.ReadContext;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * One vector search, parsed from a JSON or binary request.
 *
 * @param rounding the step to which scores are rounded, or 0 for no rounding
 */
record SearchRequest(CollectionName name, Query query, double rounding, ReadContext readContext) {

    static final int K_DEFAULT = 10;
    static final int BEAM_DEFAULT = 10;
    private static final double EPS_DEFAULT = 1e-4;

    static SearchRequest read(JsonReader json, QueryParameters parameters, Limits limits) {
        String database = null;
        String collection = null;
        float[] vector = null;
        int k = K_DEFAULT;
        int beam = BEAM_DEFAULT;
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
                case "k" -> k = json.nonNegativeInt(K_DEFAULT);
                case "nprobe" -> beam = json.nonNegativeInt(BEAM_DEFAULT);
                case "return_fields" -> withFields = json.flag(false);
                case "approx" -> approx = json.flag(false);
                case "eps" -> eps = json.real();
                case "where" -> where = condition(json.textOrNull());
                case "vector_field" -> requireDefaultField(json.textOrNull());
                case ReadOptions.CONSISTENCY -> consistency = json.textOrNull();
                case ReadOptions.READ_FROM -> from = json.textOrNull();
                default -> json.skip();
            }
        }
        if (database == null) throw json.missing("database_name");
        if (collection == null) throw json.missing("collection_name");
        if (vector == null) throw json.missing("vector");
        Query.Options options =
                new Query.Options(limits.topK("k", k), withFields, beam).where(where);
        ReadContext readContext = ReadOptions.of(parameters, consistency, from);
        return new SearchRequest(
                new CollectionName(database, collection),
                new Query(vector, options),
                rounding(approx, eps),
                readContext);
    }

    static SearchRequest read(QueryParameters parameters, ByteBuffer body, Limits limits) {
        CollectionName name = parameters.collection();
        int dimension = parameters.nonNegativeInt("dim");
        Query.Options options = options(parameters, limits);
        requireDefaultField(parameters.textOrNull("vector_field"));
        double rounding =
                rounding(parameters.flag("approx", false), parameters.real("eps", EPS_DEFAULT));
        float[] vector =
                BinaryRequest.vectors(body, "dim", 1, dimension, BinaryRequest.encoding(parameters))
                        .row(0);
        return new SearchRequest(
                name, new Query(vector, options), rounding, ReadOptions.of(parameters, null, null));
    }

    /** Parses the options that single and batch searches share. */
    static Query.Options options(QueryParameters parameters, Limits limits) {
        return new Query.Options(
                        limits.topK("k", parameters.nonNegativeInt("k", K_DEFAULT)),
                        parameters.flag("return_fields", false),
                        parameters.nonNegativeInt("nprobe", BEAM_DEFAULT))
                .where(condition(parameters.textOrNull("where")));
    }

    static @Nullable Condition condition(@Nullable String where) {
        return where == null ? null : new Condition(where);
    }

    /**
     * Rejects any vector field except the default one. Named vector fields are not supported yet.
     */
    static void requireDefaultField(@Nullable String field) {
        if (field == null || field.equals("default")) return;
        throw RouteContext.invalid(
                "vector_field",
                "Invalid argument: vector field '"
                        + field
                        + "' does not exist (not supported yet: named vector fields)");
    }

    private static double rounding(boolean approx, double eps) {
        return approx && Double.isFinite(eps) && eps > 0 ? eps : 0;
    }
}
