package io.lynse.model.index;

import io.lynse.model.text.Language;

import java.util.List;

/** An index that a collection must have. Paths have the syntax of the typed filter operators. */
public sealed interface IndexDeclaration {

    /** The reads that the index of a field serves. */
    enum Use {
        /** The comparisons of the filter language, such as {@code =} and {@code IN}. */
        COMPARISONS,
        /** The typed operators on strings, numbers and booleans. */
        VALUES,
        TIMES,
        GEO,
        FACETS,
        NUMBER_ORDER,
        TIME_ORDER
    }

    record Field(String path, Use use) implements IndexDeclaration {}

    /** Serves text matches. The options are those of {@code TEXT_MATCH}. */
    record Text(String path, List<String> options) implements IndexDeclaration {
        public Text {
            options = List.copyOf(options);
        }
    }

    /** Serves text search over a set of fields. An empty list means all fields. */
    record Bm25(List<String> fields, Language language) implements IndexDeclaration {
        public Bm25 {
            fields = List.copyOf(fields);
        }
    }

    /** Serves text search over one path, with the terms of a text match with these options. */
    record RankedText(String path, List<String> options) implements IndexDeclaration {
        public RankedText {
            options = List.copyOf(options);
        }
    }

    /** Serves searches of a named sparse vector. */
    record Sparse(String name) implements IndexDeclaration {}

    /** Decodes the declarations that an API stores in collection properties. */
    @FunctionalInterface
    interface Decoder {
        Decoder NONE = (_, _) -> List.of();

        /** Returns the indexes that one property declares. Throws if the property is malformed. */
        List<IndexDeclaration> decode(String key, String value);
    }
}
