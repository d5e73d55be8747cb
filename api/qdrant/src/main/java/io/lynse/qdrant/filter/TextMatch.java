package io.lynse.qdrant.filter;

import io.lynse.analysis.Analysis;
import io.lynse.analysis.Analysis.Tokenizer;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.FilterTerm;
import io.lynse.model.filter.Operand;
import io.lynse.model.filter.TypedOperator;
import io.lynse.model.text.Language;
import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.Collections.TextIndexParams;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Translates text matches on one path. They compare tokens, which are lowercased words unless a
 * text index has other settings. A match uses {@code ANY_TEXT} if that operator can express it,
 * because {@code TEXT_MATCH} needs a higher format level.
 *
 * @param path the path argument of the operators
 * @param index the settings of the path's text index, or null if it has none
 * @param isNested whether the match is inside a nested condition
 * @param size the running size of the whole filter
 */
record TextMatch(Operand path, @Nullable TextIndexParams index, boolean isNested, FilterSize size) {
    private static final Pattern WHITESPACE = Pattern.compile("\\p{IsWhite_Space}+");
    private static final Pattern NOT_A_WORD = Pattern.compile("[^\\p{IsAlphabetic}\\p{N}]+");

    FilterTerm allWords(String text) {
        Analysis analysis = analysis();
        // Qdrant's index has one set of tokens for all strings of an array.
        boolean combinesStrings = index != null && !isNested;
        if (!isPlain(analysis))
            return textMatch(analysis, combinesStrings ? "all_combined" : "all", text);
        List<String> tokens = tokens(analysis, text);
        if (tokens.isEmpty()) return FilterTerm.FALSE;
        if (!combinesStrings) return anyText(analysis, "all", tokens);
        return FilterTerm.all(
                tokens.stream()
                        .distinct()
                        .map(token -> anyText(analysis, "all", List.of(token)))
                        .toList());
    }

    FilterTerm anyWord(String text) {
        Analysis analysis = analysis();
        return isPlain(analysis)
                ? anyText(analysis, "any", tokens(analysis, text))
                : textMatch(analysis, "any", text);
    }

    FilterTerm phrase(String text) {
        Analysis analysis = analysis();
        // A phrase skips the stored tokens that the limits exclude.
        boolean hasLimits = analysis.lengthMin() > 1 || analysis.lengthMax() != Analysis.UNLIMITED;
        return isPlain(analysis) && !hasLimits
                ? anyText(analysis, "phrase", tokens(analysis, text))
                : textMatch(analysis, "phrase", text);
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

    private Analysis analysis() {
        return TextIndexes.analysis(index == null ? TextIndexParams.getDefaultInstance() : index);
    }

    private static boolean isPlain(Analysis analysis) {
        return (analysis.tokenizer() == Tokenizer.WORD
                        || analysis.tokenizer() == Tokenizer.WHITESPACE)
                && !analysis.foldsToAscii()
                && analysis.stopLanguages().isEmpty()
                && analysis.stopWords().isEmpty()
                && analysis.stemmer() == Language.NONE;
    }

    private FilterTerm textMatch(Analysis analysis, String mode, String text) {
        var arguments = new ArrayList<>(List.of(path, Operand.of(mode), literal(text)));
        for (String option : analysis.options()) arguments.add(Operand.of(option));
        return call(TypedOperator.TEXT_MATCH, arguments);
    }

    private FilterTerm anyText(Analysis analysis, String mode, List<String> tokens) {
        var arguments =
                new ArrayList<>(List.of(path, Operand.of(mode), literal(String.join(" ", tokens))));
        if (analysis.tokenizer() == Tokenizer.WHITESPACE) arguments.add(Operand.of("whitespace"));
        if (!analysis.lowercases()) arguments.add(Operand.of("case_sensitive"));
        return call(TypedOperator.ANY_TEXT, arguments);
    }

    private FilterTerm call(TypedOperator operator, List<Operand> arguments) {
        for (Operand argument : arguments) size.addTextChars(argument.toString().length());
        return FilterTerm.call(operator, arguments);
    }

    /** Returns the tokens of a query that are within the length limits, in their original case. */
    private static List<String> tokens(Analysis analysis, String text) {
        if (text.length() > Condition.CHARS_MAX) throw FilterTranslator.tooLong();
        return (analysis.tokenizer() == Tokenizer.WHITESPACE ? WHITESPACE : NOT_A_WORD)
                .splitAsStream(text)
                .filter(token -> hasAllowedLength(analysis, token))
                .toList();
    }

    private static boolean hasAllowedLength(Analysis analysis, String token) {
        String indexed = analysis.lowercases() ? token.toLowerCase(Locale.ROOT) : token;
        int length = indexed.codePointCount(0, indexed.length());
        return length >= analysis.lengthMin() && length <= analysis.lengthMax();
    }
}
