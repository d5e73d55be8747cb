package io.lynse.qdrant.query;

import io.lynse.analysis.Analysis;
import io.lynse.model.change.KeyPath;
import io.lynse.model.filter.PathSyntax;
import io.lynse.model.text.PathBm25;
import io.lynse.qdrant.filter.PayloadPath;
import io.lynse.qdrant.filter.TextIndexes;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.Schema;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;
import io.qdrant.client.grpc.Collections.PayloadSchemaType;
import io.qdrant.client.grpc.Points.Bm25Params;
import io.qdrant.client.grpc.Points.PrefetchQuery;
import io.qdrant.client.grpc.Points.TextQuery;

import java.util.List;

/** Validates text queries, which rank the points by BM25 over one payload field. */
final class TextQueries {
    private static final String BM25_FIELD = "query.text.scoring.bm25.";

    private TextQueries() {}

    static Scoring.ByText plan(TextQuery input, PrefetchQuery request, Schema schema) {
        if (request.getUsing().isEmpty())
            throw QdrantErrors.wrongInput(
                    "a text query needs `using`, which names the payload field to search");
        if (request.getParams().getIdf().hasCorpus())
            throw QdrantErrors.unsupported("`params.idf.corpus` in a text query");
        Bm25Params bm25 = input.getBm25();
        double k1 = bm25.hasK() ? bm25.getK() : PathBm25.DEFAULT_K1;
        double b = bm25.hasB() ? bm25.getB() : PathBm25.DEFAULT_B;
        if (!(k1 >= 0 && Double.isFinite(k1)))
            throw QdrantErrors.validation(
                    BM25_FIELD + "k", "must be a finite number, 0.0 or larger");
        if (!(b >= 0 && b <= 1))
            throw QdrantErrors.validation(BM25_FIELD + "b", "must be from 0.0 to 1.0");
        List<KeyPath.Segment> segments = PayloadPath.parse("using", request.getUsing()).segments();
        // The index could have the parameter `nested`, which changes the scores and is not stored.
        if (segments.subList(0, segments.size() - 1).stream()
                .anyMatch(KeyPath.Every.class::isInstance))
            throw QdrantErrors.unsupported("text queries on a field inside an array of objects");
        String path = PathSyntax.format(segments);
        return new Scoring.ByText(
                input.getQuery(), new PathBm25(path, analysis(path, schema).options(), k1, b));
    }

    private static Analysis analysis(String path, Schema schema) {
        PayloadSchemaInfo index = PayloadPath.index(schema, path, PayloadSchemaType.Text);
        if (index == null)
            throw QdrantErrors.wrongInput(
                    "a text query needs a text index on `"
                            + path
                            + "`. Create the payload index first.");
        Analysis analysis = TextIndexes.analysis(index.getParams().getTextIndexParams());
        if (analysis.tokenizer() == Analysis.Tokenizer.PREFIX)
            throw QdrantErrors.unsupported("text queries on an index with the prefix tokenizer");
        return analysis;
    }
}
