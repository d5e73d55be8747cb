package io.lynse.query.syntax;

/** Parses the text of a log query. */
public final class QueryParser {
    private QueryParser() {}

    /** Throws QueryException. Blank text gives a pipeline without sources and stages. */
    public static Pipeline parse(String text) {
        throw new UnsupportedOperationException(text);
    }
}
