package io.lynse.engine.indexfile;

import io.lynse.analysis.Analysis;
import io.lynse.engine.catalog.CollectionRecord;
import io.lynse.engine.fieldindex.ElementPath;
import io.lynse.engine.fieldindex.FieldIndexKey;
import io.lynse.engine.fieldindex.FieldPath;
import io.lynse.engine.fieldindex.ValueIndexKey;
import io.lynse.engine.filter.FilterIndexes;
import io.lynse.engine.postings.PostingsKey;
import io.lynse.engine.sparse.SparseIndexKey;
import io.lynse.engine.text.TextIndexKey;
import io.lynse.model.CollectionProperties;
import io.lynse.model.IndexDeclaration;
import io.lynse.model.IndexProperties;
import io.lynse.model.ValueOrder;
import io.lynse.model.change.KeyPath;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Translates the properties of a collection into the keys of its declared indexes. */
public final class IndexDeclarations {

    private static final Logger log = LoggerFactory.getLogger(IndexDeclarations.class);

    private final IndexDeclaration.Decoder adapter;

    /** Creates a translator for the native API's declarations and those of another API. */
    public IndexDeclarations(IndexDeclaration.Decoder adapter) {
        this.adapter = adapter;
    }

    /** Returns the keys. Clients can store any property, so a malformed one is only logged. */
    public Set<PostingsKey<?>> keys(CollectionRecord record) {
        CollectionProperties properties = record.properties();
        var decoders = List.of(IndexProperties.decoder(properties), adapter);
        var keys = new HashSet<PostingsKey<?>>();
        properties
                .values()
                .forEach(
                        (key, value) -> {
                            try {
                                for (IndexDeclaration.Decoder decoder : decoders)
                                    decoder.decode(key, value)
                                            .forEach(index -> keys.addAll(keysOf(index)));
                            } catch (RuntimeException malformed) {
                                log.atWarn()
                                        .addKeyValue("collection", record.info().name())
                                        .addKeyValue("property", "%.200s".formatted(key))
                                        .addKeyValue("reason", malformed.getMessage())
                                        .log("ignored a malformed index declaration");
                            }
                        });
        return keys;
    }

    private static Set<PostingsKey<?>> keysOf(IndexDeclaration index) {
        return switch (index) {
            case IndexDeclaration.Field(var path, var use) -> keysOf(ElementPath.ofText(path), use);
            case IndexDeclaration.Text(var path, var options) ->
                    FilterIndexes.forText(ElementPath.ofText(path), Analysis.parse(options));
            case IndexDeclaration.Bm25(var fields, var language) ->
                    Set.of(new TextIndexKey(fields, language));
            case IndexDeclaration.Sparse(var name) -> Set.of(SparseIndexKey.of(name));
        };
    }

    private static Set<PostingsKey<?>> keysOf(ElementPath path, IndexDeclaration.Use use) {
        return switch (use) {
            case COMPARISONS -> forComparisons(path);
            case VALUES -> FilterIndexes.forValues(path);
            case TIMES -> FilterIndexes.forTimes(path);
            case GEO -> FilterIndexes.forGeo(path);
            case FACETS -> Set.of(new ValueIndexKey(path, null));
            case NUMBER_ORDER -> Set.of(new ValueIndexKey(path, ValueOrder.Kind.NUMBER));
            case TIME_ORDER -> Set.of(new ValueIndexKey(path, ValueOrder.Kind.TIME));
        };
    }

    /** A comparison cannot descend into an array, so such a path needs no index. */
    private static Set<PostingsKey<?>> forComparisons(ElementPath path) {
        var keys = new ArrayList<>(List.of(path.root()));
        for (KeyPath.Segment step : path.steps()) {
            if (!(step instanceof KeyPath.Key(String name))) return Set.of();
            keys.add(name);
        }
        return Set.of(new FieldIndexKey(new FieldPath(keys)));
    }
}
