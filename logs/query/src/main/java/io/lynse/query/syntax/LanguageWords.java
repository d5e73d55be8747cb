package io.lynse.query.syntax;

import org.antlr.v4.runtime.CharStreams;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The words of the query language other than commands, in lower case and sorted. */
public final class LanguageWords {
    /** The lexer has no tokens for these words, which are keywords only in some places. */
    private static final List<String> CONTEXTUAL_KEYWORDS =
            List.of("as", "by", "earliest", "eval", "latest");

    private LanguageWords() {}

    public static List<String> functions() {
        return Stream.concat(
                        ExprBuilder.FUNCTIONS.keySet().stream(),
                        ExprBuilder.OPERATOR_FUNCTIONS.stream())
                .distinct()
                .sorted()
                .toList();
    }

    public static SortedMap<String, AggregateCall.Kind> aggregates() {
        return Collections.unmodifiableSortedMap(new TreeMap<>(AggregateBuilder.KINDS));
    }

    /** Returns the words that need quotes as the name of a field. */
    public static List<String> keywords() {
        Stream<String> tokens =
                IntStream.rangeClosed(1, PipelineLexer.VOCABULARY.getMaxTokenType())
                        .mapToObj(type ->
                                PipelineLexer.VOCABULARY
                                        .getSymbolicName(type)
                                        .toLowerCase(Locale.ROOT))
                        .filter(word ->
                                isKeyword(word, PipelineLexer.DEFAULT_MODE)
                                        || isKeyword(word, PipelineLexer.EXPRESSION));
        return Stream.concat(tokens, CONTEXTUAL_KEYWORDS.stream()).distinct().sorted().toList();
    }

    private static boolean isKeyword(String word, int mode) {
        var lexer = new PipelineLexer(CharStreams.fromString(word));
        lexer.mode(mode);
        int type = lexer.nextToken().getType();
        return type != PipelineLexer.WORD && type != PipelineLexer.NAME;
    }
}
