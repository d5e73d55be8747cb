package io.lynse.qdrant.filter;

import io.lynse.model.Condition;
import io.lynse.model.TypedOperator;
import io.lynse.model.filter.FilterTerm;
import io.lynse.model.filter.Operand;
import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.Collections.TextIndexParams;
import io.qdrant.client.grpc.Collections.TokenizerType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Translates text matches on one path. They compare tokens, which are lowercased words unless a
 * text index has other settings.
 *
 * @param path the path argument of the operators
 * @param index the settings of the path's text index, or null if it has none
 * @param isNested whether the match is inside a nested condition
 */
record TextMatch(Operand path, @Nullable TextIndexParams index, boolean isNested) {
    private static final Pattern WHITESPACE = Pattern.compile("\\p{IsWhite_Space}+");
    private static final Pattern NOT_A_WORD = Pattern.compile("[^\\p{IsAlphabetic}\\p{N}]+");

    FilterTerm allWords(String text) {
        List<String> tokens = tokens(settings(), text);
        if (tokens.isEmpty()) return FilterTerm.FALSE;
        if (index == null || isNested) return anyText("all", tokens);
        // Qdrant's index has one set of tokens for all strings of an array.
        return FilterTerm.all(
                tokens.stream().distinct().map(token -> anyText("all", List.of(token))).toList());
    }

    FilterTerm anyWord(String text) {
        return anyText("any", tokens(settings(), text));
    }

    FilterTerm phrase(String text) {
        // A phrase would have to skip the stored tokens that the limits exclude.
        if (settings().getMinTokenLen() > 1 || settings().hasMaxTokenLen())
            throw QdrantErrors.unsupported(
                    "a phrase match on a text index with min_token_len or max_token_len");
        return anyText("phrase", tokens(settings(), text));
    }

    /** Returns the literal of a search text. */
    static Operand literal(String text) {
        if (text.length() > PayloadPath.CHARS_MAX)
            throw QdrantErrors.badRequest(
                    "filter: the text of a match can have at most "
                            + PayloadPath.CHARS_MAX
                            + " characters");
        return Operand.of(text);
    }

    private TextIndexParams settings() {
        return index == null ? TextIndexParams.getDefaultInstance() : index;
    }

    private FilterTerm anyText(String mode, List<String> tokens) {
        TextIndexParams settings = settings();
        var arguments =
                new ArrayList<>(List.of(path, Operand.of(mode), literal(String.join(" ", tokens))));
        if (settings.getTokenizer() == TokenizerType.Whitespace)
            arguments.add(Operand.of("whitespace"));
        if (!lowercases(settings)) arguments.add(Operand.of("case_sensitive"));
        return FilterTerm.call(TypedOperator.ANY_TEXT, arguments);
    }

    /** Returns the tokens of a query that are within the length limits, in their original case. */
    private static List<String> tokens(TextIndexParams settings, String text) {
        if (settings.getAsciiFolding())
            throw QdrantErrors.unsupported("a match on a text index with ascii_folding");
        if (settings.getStemmer().hasSnowball())
            throw QdrantErrors.unsupported("a match on a text index with a stemmer");
        if (settings.getStopwords().getLanguagesCount() + settings.getStopwords().getCustomCount()
                > 0) throw QdrantErrors.unsupported("a match on a text index with stopwords");
        Pattern separator =
                switch (settings.getTokenizer()) {
                    case Unknown, Word -> NOT_A_WORD;
                    case Whitespace -> WHITESPACE;
                    case Prefix, Multilingual, UNRECOGNIZED ->
                            throw QdrantErrors.unsupported(
                                    "a match on a text index with the tokenizer "
                                            + settings.getTokenizer()
                                                    .name()
                                                    .toLowerCase(Locale.ROOT));
                };
        return split(separator, text).stream()
                .filter(token -> hasAllowedLength(settings, token))
                .toList();
    }

    private static boolean hasAllowedLength(TextIndexParams settings, String token) {
        String indexed = lowercases(settings) ? token.toLowerCase(Locale.ROOT) : token;
        int length = indexed.codePointCount(0, indexed.length());
        return Long.compareUnsigned(length, settings.getMinTokenLen()) >= 0
                && (!settings.hasMaxTokenLen()
                        || Long.compareUnsigned(length, settings.getMaxTokenLen()) <= 0);
    }

    private static boolean lowercases(TextIndexParams settings) {
        return !settings.hasLowercase() || settings.getLowercase();
    }

    private static List<String> split(Pattern separator, String text) {
        if (text.length() > Condition.CHARS_MAX) throw FilterTranslator.tooLong();
        return separator.splitAsStream(text).filter(token -> !token.isEmpty()).toList();
    }
}
