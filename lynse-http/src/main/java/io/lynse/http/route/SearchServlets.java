package io.lynse.http.route;

import io.lynse.http.backend.CatalogOperations;
import io.lynse.http.backend.SearchOperations;
import io.lynse.http.backend.SearchOperations.BatchSearchResult;
import io.lynse.http.backend.SearchOperations.SearchResult;
import io.lynse.http.codec.BinaryRequest;
import io.lynse.http.codec.BinaryResponse;
import io.lynse.http.codec.JsonOut;
import io.lynse.http.codec.JsonReader;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.limit.BodyFilter;
import io.lynse.model.CollectionName;
import io.lynse.model.Condition;
import io.lynse.model.Deadline;
import io.lynse.model.Hits;
import io.lynse.model.Query;
import io.lynse.model.ReadContext;
import io.lynse.model.Vectors;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Map;

/** The fast-path routes for single and batch vector search, in JSON and binary form. */
final class SearchServlets {

    private static final String DIMENSION_MISMATCH =
            "all batch query vectors must have the same dimension";

    private final CatalogOperations catalog;
    private final SearchOperations searches;

    SearchServlets(CatalogOperations catalog, SearchOperations searches) {
        this.catalog = catalog;
        this.searches = searches;
    }

    Map<String, FastPathServlet> all(RouteContext routeContext) {
        return Map.of(
                "/search",
                new Search(routeContext),
                "/search_binary",
                new SearchBinary(routeContext),
                "/batch_search",
                new Batch(routeContext),
                "/batch_search_binary",
                new BatchBinary(routeContext));
    }

    private final class Search extends FastPathServlet {
        Search(RouteContext routeContext) {
            super(routeContext);
        }

        @Override
        void handle(HttpServletRequest request, HttpServletResponse response, Deadline deadline)
                throws IOException {
            var search = SearchRequest.read(json(request), query(request), routeContext().limits());
            SearchResult found =
                    run(routeContext(), "/search", search, request, response, deadline);
            Hits hits = Rounding.apply(catalog, search.name(), found.hits(), search.rounding());
            JsonOut out =
                    start(response, search.name(), 256 + 32 * hits.size())
                            .raw(",\"items\":{\"fields\":");
            fields(out, hits, search.query().options())
                    .raw(",\"ids\":")
                    .ids(hits.ids())
                    .raw(",\"k\":")
                    .number(search.query().options().k());
            out.raw(",\"scores\":")
                    .floats(hits.scores())
                    .raw(",\"vector_field\":\"default\"}}}")
                    .finish(response);
        }
    }

    private final class SearchBinary extends FastPathServlet {
        SearchBinary(RouteContext routeContext) {
            super(routeContext);
        }

        @Override
        void handle(HttpServletRequest request, HttpServletResponse response, Deadline deadline)
                throws IOException {
            QueryParameters parameters = query(request);
            var search = SearchRequest.read(parameters, binary(request), routeContext().limits());
            SearchResult found =
                    run(routeContext(), "/search_binary", search, request, response, deadline);
            if (found.holdsTextIds()) BinaryResponse.rejectStringIds();
            Hits hits = Rounding.apply(catalog, search.name(), found.hits(), search.rounding());
            BinaryResponse.hits(
                            hits,
                            search.query().options().withFields(),
                            binaryOut(response, 64 + 12 * hits.size()))
                    .finish(response);
        }
    }

    private final class Batch extends FastPathServlet {
        Batch(RouteContext routeContext) {
            super(routeContext);
        }

        @Override
        void handle(HttpServletRequest request, HttpServletResponse response, Deadline deadline)
                throws IOException {
            JsonReader json = json(request);
            String database = null;
            String collection = null;
            Vectors queries = null;
            int k = SearchRequest.K_DEFAULT;
            int beam = SearchRequest.BEAM_DEFAULT;
            boolean withFields = false;
            Condition where = null;
            String consistency = null;
            String from = null;
            for (String key; (key = json.nextKey()) != null; ) {
                switch (key) {
                    case "database_name" -> database = json.text();
                    case "collection_name" -> collection = json.text();
                    case "vectors" -> queries = json.vectors(DIMENSION_MISMATCH);
                    case "k" -> k = json.nonNegativeInt(SearchRequest.K_DEFAULT);
                    case "nprobe" -> beam = json.nonNegativeInt(SearchRequest.BEAM_DEFAULT);
                    case "return_fields" -> withFields = json.flag(false);
                    case "where" -> where = SearchRequest.condition(json.textOrNull());
                    case ReadOptions.CONSISTENCY -> consistency = json.textOrNull();
                    case ReadOptions.READ_FROM -> from = json.textOrNull();
                    default -> json.skip();
                }
            }
            if (database == null) throw json.missing("database_name");
            if (collection == null) throw json.missing("collection_name");
            if (queries == null) throw json.missing("vectors");
            routeContext().limits().batch("queries", queries.count());
            var name = new CollectionName(database, collection);
            Query.Options options =
                    new Query.Options(routeContext().limits().topK("k", k), withFields, beam)
                            .where(where);
            ReadContext readContext = ReadOptions.of(query(request), consistency, from);
            BatchSearchResult found =
                    run(
                            routeContext(),
                            "/batch_search",
                            name,
                            queries,
                            options,
                            request,
                            readContext,
                            deadline);
            ReadOptions.setUnconfirmedHeader(readContext, response);
            results(response, name, found, options).finish(response);
        }

        private static JsonOut results(
                HttpServletResponse response,
                CollectionName name,
                BatchSearchResult found,
                Query.Options options)
                throws IOException {
            JsonOut out =
                    start(response, name, 256 + found.results().size() * 64).raw(",\"results\":[");
            String separator = "";
            for (Hits hits : found.results()) {
                fields(out.raw(separator).raw("{\"fields\":"), hits, options)
                        .raw(",\"ids\":")
                        .ids(hits.ids())
                        .raw(",\"scores\":")
                        .floats(hits.scores())
                        .raw("}");
                separator = ",";
            }
            return out.raw("]}}");
        }
    }

    private final class BatchBinary extends FastPathServlet {
        BatchBinary(RouteContext routeContext) {
            super(routeContext);
        }

        @Override
        void handle(HttpServletRequest request, HttpServletResponse response, Deadline deadline)
                throws IOException {
            QueryParameters parameters = query(request);
            CollectionName name = parameters.collection();
            int dimension = parameters.nonNegativeInt("dim");
            int count =
                    routeContext()
                            .limits()
                            .batch("n_queries", parameters.nonNegativeInt("n_queries"));
            Query.Options options = SearchRequest.options(parameters, routeContext().limits());
            ByteBuffer body = binary(request);
            Vectors queries =
                    BinaryRequest.widened(
                            BinaryRequest.vectors(
                                    body,
                                    "n_queries",
                                    count,
                                    dimension,
                                    BinaryRequest.encoding(parameters)),
                            BodyFilter.memory(request));
            ReadContext readContext = ReadOptions.of(parameters, null, null);
            BatchSearchResult found =
                    run(
                            routeContext(),
                            "/batch_search_binary",
                            name,
                            queries,
                            options,
                            request,
                            readContext,
                            deadline);
            ReadOptions.setUnconfirmedHeader(readContext, response);
            if (found.holdsTextIds()) BinaryResponse.rejectStringIds();
            BinaryResponse.batch(
                            found.results(),
                            options.withFields(),
                            binaryOut(response, 64 + 8 * count))
                    .finish(response);
        }
    }

    private SearchResult run(
            RouteContext routeContext,
            String route,
            SearchRequest search,
            HttpServletRequest request,
            HttpServletResponse response,
            Deadline deadline) {
        SearchResult found =
                routeContext.timed(
                        route,
                        search.name(),
                        search.query().options().k(),
                        () ->
                                ResponseLimit.check(
                                        () ->
                                                searches.search(
                                                        search.name(),
                                                        search.query(),
                                                        BodyFilter.memory(request),
                                                        search.readContext(),
                                                        deadline)));
        ReadOptions.setUnconfirmedHeader(search.readContext(), response);
        return found;
    }

    private BatchSearchResult run(
            RouteContext routeContext,
            String route,
            CollectionName name,
            Vectors queries,
            Query.Options options,
            HttpServletRequest request,
            ReadContext readContext,
            Deadline deadline) {
        if (queries.count() == 0) {
            // An empty batch still fails if the collection does not exist.
            catalog.describeCollection(name);
            return new BatchSearchResult(new ArrayList<>(), false);
        }
        return routeContext.timed(
                route,
                name,
                options.k(),
                () ->
                        ResponseLimit.check(
                                () ->
                                        searches.batchSearch(
                                                name,
                                                queries,
                                                options,
                                                BodyFilter.memory(request),
                                                readContext,
                                                deadline)));
    }

    private static JsonOut start(HttpServletResponse response, CollectionName name, int expected)
            throws IOException {
        return FastPathServlet.jsonOut(response, expected)
                .raw("{\"status\":\"success\",\"params\":{\"collection_name\":")
                .string(name.collection())
                .raw(",\"database_name\":")
                .string(name.database());
    }

    private static JsonOut fields(JsonOut out, Hits hits, Query.Options options) {
        return options.withFields() ? out.fields(hits.fields(), hits.size()) : out.raw("[]");
    }
}
