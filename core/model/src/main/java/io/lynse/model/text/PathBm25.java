package io.lynse.model.text;

import java.util.List;

/**
 * Makes a {@link TextQuery} rank the strings at one path, with the terms of a text match. The
 * statistics then cover all live rows, so a filter changes no score. A term that the query repeats
 * counts once.
 *
 * @param path the path in the syntax of the typed filter operators
 * @param analysis the options of {@code TEXT_MATCH}, except the prefix tokenizer
 * @param k1 the saturation of the term frequency
 * @param b the weight of the document length, from 0 to 1
 */
public record PathBm25(String path, List<String> analysis, double k1, double b) {
    public static final double DEFAULT_K1 = 1.2;
    public static final double DEFAULT_B = 0.75;

    public PathBm25 {
        if (!(k1 >= 0 && k1 <= Float.MAX_VALUE && b >= 0 && b <= 1))
            throw new IllegalArgumentException(
                    "BM25 needs a finite k1 of at least 0, and a b from 0 to 1");
        analysis = List.copyOf(analysis);
    }
}
