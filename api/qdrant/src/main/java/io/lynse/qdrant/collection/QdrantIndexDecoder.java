package io.lynse.qdrant.collection;

import io.lynse.analysis.Analysis;
import io.lynse.model.index.IndexDeclaration;
import io.lynse.model.index.IndexDeclaration.Use;
import io.lynse.qdrant.filter.PayloadPath;
import io.lynse.qdrant.filter.TextIndexes;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;
import io.qdrant.client.grpc.Collections.TextIndexParams;

import java.util.List;
import java.util.stream.Stream;

/**
 * Translates stored payload indexes and sparse vectors into the indexes that their queries read.
 */
public final class QdrantIndexDecoder implements IndexDeclaration.Decoder {

    @Override
    public List<IndexDeclaration> decode(String key, String value) {
        if (key.startsWith(Settings.SPARSE))
            return List.of(new IndexDeclaration.Sparse(key.substring(Settings.SPARSE.length())));
        if (!key.startsWith(Settings.INDEX)) return List.of();
        String path = PayloadPath.normalize("field_name", key.substring(Settings.INDEX.length()));
        PayloadSchemaInfo index = Settings.decode(PayloadSchemaInfo.parser(), key, value);
        return switch (index.getDataType()) {
            case Keyword, Bool, Uuid -> field(path, Use.VALUES, Use.FACETS);
            case Integer -> field(path, Use.VALUES, Use.FACETS, Use.NUMBER_ORDER);
            case Float -> field(path, Use.VALUES, Use.NUMBER_ORDER);
            case Datetime -> field(path, Use.TIMES, Use.TIME_ORDER);
            case Geo -> field(path, Use.GEO);
            case Text -> text(path, index.getParams().getTextIndexParams());
            case UnknownType, UNRECOGNIZED -> List.of();
        };
    }

    private static List<IndexDeclaration> text(String path, TextIndexParams params) {
        Analysis analysis = TextIndexes.analysis(params);
        var matches = new IndexDeclaration.Text(path, analysis.options());
        // Text queries refuse the prefix tokenizer.
        return !params.hasScoring() || analysis.tokenizer() == Analysis.Tokenizer.PREFIX
                ? List.of(matches)
                : List.of(matches, new IndexDeclaration.RankedText(path, analysis.options()));
    }

    private static List<IndexDeclaration> field(String path, Use... uses) {
        return Stream.of(uses)
                .<IndexDeclaration>map(use -> new IndexDeclaration.Field(path, use))
                .toList();
    }
}
