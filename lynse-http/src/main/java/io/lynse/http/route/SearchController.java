package io.lynse.http.route;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.backend.ReadOperations;
import io.lynse.http.backend.SearchOperations;
import io.lynse.http.codec.JsonObject;
import io.lynse.memory.RequestMemory;
import io.lynse.model.CollectionName;
import io.lynse.model.CollectionStats;
import io.lynse.model.Condition;
import io.lynse.model.Deadline;
import io.lynse.model.Hits;
import io.lynse.model.Query;
import io.lynse.model.ReadContext;
import io.lynse.model.RowSelection;
import io.lynse.model.index.IndexMode;

import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.List;
import java.util.OptionalDouble;
import java.util.TreeMap;

/** The search routes outside the fast path: range search and profiled search. */
@Controller
final class SearchController {

    private static final int MAX_RESULTS_DEFAULT = 1000;

    private final RouteContext context;
    private final SearchOperations searches;
    private final ReadOperations reads;

    SearchController(RouteContext context, SearchOperations searches, ReadOperations reads) {
        this.context = context;
        this.searches = searches;
        this.reads = reads;
    }

    @PostMapping("/search_range")
    Envelope range(
            JsonObject body, RequestMemory memory, ReadContext readContext, Deadline deadline) {
        CollectionName name = body.collection();
        float[] vector = body.vector("vector");
        double threshold = body.real("threshold");
        int k =
                context.limits()
                        .topK(
                                "max_results",
                                body.nonNegativeInt("max_results", MAX_RESULTS_DEFAULT));
        var query =
                new Query(
                        vector,
                        new Query.Options(k, false, 0, OptionalDouble.of(threshold))
                                .where(SearchRequest.condition(body.textOrNull("where"))));
        Hits hits =
                context.timed(
                                "/search_range",
                                name,
                                k,
                                () ->
                                        ResponseLimit.check(
                                                () ->
                                                        searches.search(
                                                                name,
                                                                query,
                                                                memory,
                                                                readContext,
                                                                deadline)))
                        .hits();
        var result = new TreeMap<String, @Nullable Object>();
        result.put("ids", hits.ids());
        result.put("distances", hits.scores());
        return Envelope.of(name).with("result", result);
    }

    @PostMapping("/search_profile")
    Envelope profile(
            JsonObject body, RequestMemory memory, ReadContext readContext, Deadline deadline) {
        CollectionName name = body.collection();
        float[] vector = body.vector("vector");
        Condition where = SearchRequest.condition(body.textOrNull("where"));
        Query.Options options =
                new Query.Options(
                                context.limits()
                                        .topK(
                                                "k",
                                                body.nonNegativeInt("k", SearchRequest.K_DEFAULT)),
                                body.flag("return_fields", false),
                                body.nonNegativeInt("nprobe", SearchRequest.BEAM_DEFAULT))
                        .where(where);
        long start = System.nanoTime();
        CollectionStats stats = reads.stats(name, false, readContext, deadline);
        long statsDone = System.nanoTime();
        Integer matches = where == null ? null : count(name, where, memory, readContext, deadline);
        long countDone = System.nanoTime();
        Hits hits =
                ResponseLimit.check(
                                () ->
                                        searches.search(
                                                name,
                                                new Query(vector, options),
                                                memory,
                                                readContext,
                                                deadline))
                        .hits();
        long searchDone = System.nanoTime();

        IndexMode mode =
                stats.info().indexMode() == null ? IndexMode.DEFAULT : stats.info().indexMode();
        var items = new TreeMap<String, @Nullable Object>();
        items.put("k", options.k());
        items.put("ids", hits.ids());
        items.put("scores", hits.scores());
        items.put("fields", options.withFields() ? hits.fields().toList(hits.size()) : List.of());
        items.put("index", mode.text());
        TreeMap<String, @Nullable Object> profile = profile(stats, hits, where != null, matches);
        profile.put("filter_expression", where == null ? null : where.text());
        profile.put("filter_us", where == null ? 0 : (countDone - statsDone) / 1000);
        profile.put("search_us", (searchDone - countDone) / 1000);
        profile.put("rerank_us", 0);
        profile.put("total_us", (searchDone - start) / 1000);
        return Envelope.of(name).with("items", items).with("profile", profile);
    }

    /**
     * Returns the number of rows that match the filter, or null if their ids exceed the memory
     * budget.
     */
    private @Nullable Integer count(
            CollectionName name,
            Condition where,
            RequestMemory memory,
            ReadContext readContext,
            Deadline deadline) {
        try {
            return reads.read(
                            name,
                            new RowSelection.Where(where),
                            false,
                            false,
                            memory,
                            readContext,
                            deadline)
                    .size();
        } catch (LynseException failed) {
            if (failed.error() instanceof LynseError.PayloadTooLarge
                    || failed.error() instanceof LynseError.Overloaded) {
                return null;
            }
            throw failed;
        }
    }

    /**
     * Builds the profile with LynseDB's terms: {@code ann_index} for a graph search, and {@code
     * flat_mmap} for an exact scan of the live rows, which all other modes use. The rows visited by
     * a graph search are not counted.
     *
     * @param matches the number of rows that match the filter, including deleted rows; null if
     *     there is no filter or they were not counted
     */
    private static TreeMap<String, @Nullable Object> profile(
            CollectionStats stats, Hits hits, boolean filtered, @Nullable Integer matches) {
        var profile = new TreeMap<String, @Nullable Object>();
        profile.put("query_kind", "vector");
        profile.put("vector_field", "default");
        IndexMode mode = stats.info().indexMode();
        boolean usedGraph = mode != null && mode.usesGraph();
        profile.put(
                "index_path",
                usedGraph ? "ann_index" : filtered ? "flat_mmap_filtered" : "flat_mmap");
        profile.put("total_vectors", stats.rows());
        profile.put("filter_matches", matches);
        profile.put(
                "scanned_vectors", usedGraph ? null : filtered ? matches : (Object) stats.live());
        profile.put("result_count", hits.size());
        return profile;
    }
}
