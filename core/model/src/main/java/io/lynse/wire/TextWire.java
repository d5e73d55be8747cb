package io.lynse.wire;

import io.lynse.model.collection.CollectionId;
import io.lynse.model.search.Query;
import io.lynse.model.text.Language;
import io.lynse.model.text.PathBm25;
import io.lynse.model.text.TextQuery;
import io.lynse.model.text.TextStatistics;
import io.lynse.wire.v1.CorpusStatistics;
import io.lynse.wire.v1.PathScoring;
import io.lynse.wire.v1.SearchTextRequest;

import java.util.Map;

/** Converts text queries and their statistics to and from protobuf messages. */
public final class TextWire {

    private TextWire() {}

    /** Returns a request without a fence and without statistics. */
    public static SearchTextRequest.Builder request(CollectionId collection, TextQuery query) {
        var options = new Query.Options(query.k(), query.withFields(), 0).where(query.where());
        SearchTextRequest.Builder request = SearchTextRequest.newBuilder();
        PathBm25 path = query.path();
        if (path != null) {
            request.getPathBuilder()
                    .setPath(path.path())
                    .addAllAnalysis(path.analysis())
                    .setK1(path.k1())
                    .setB(path.b());
        }
        return request.setOptions(Wire.options(collection, options))
                .setText(query.text())
                .setLanguage(query.language().label())
                .addAllFields(query.fields());
    }

    public static TextQuery query(SearchTextRequest request) {
        Query.Options options = Wire.options(request.getOptions());
        return new TextQuery(
                request.getText(),
                request.getFieldsList(),
                options.k(),
                options.withFields(),
                options.where(),
                Language.parse(request.getLanguage()),
                request.hasPath() ? path(request.getPath()) : null);
    }

    private static PathBm25 path(PathScoring message) {
        return new PathBm25(
                message.getPath(), message.getAnalysisList(), message.getK1(), message.getB());
    }

    public static CorpusStatistics statistics(TextStatistics statistics) {
        return CorpusStatistics.newBuilder()
                .setDocuments(statistics.documents())
                .setTokens(statistics.tokens())
                .putAllDocumentFrequencies(statistics.documentFrequencies())
                .build();
    }

    /**
     * Decodes statistics.
     *
     * @throws IllegalArgumentException if a count is negative
     */
    public static TextStatistics statistics(CorpusStatistics message) {
        Map<String, Long> frequencies = message.getDocumentFrequenciesMap();
        if (message.getDocuments() < 0
                || message.getTokens() < 0
                || frequencies.values().stream().anyMatch(count -> count < 0)) {
            throw new IllegalArgumentException("text statistics must not be negative");
        }
        return new TextStatistics(message.getDocuments(), message.getTokens(), frequencies);
    }
}
