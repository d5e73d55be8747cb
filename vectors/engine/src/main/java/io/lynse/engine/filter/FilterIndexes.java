package io.lynse.engine.filter;

import io.lynse.analysis.Analysis;
import io.lynse.engine.fieldindex.ElementIndexKey;
import io.lynse.engine.fieldindex.ElementPath;
import io.lynse.engine.fieldindex.FieldIndexKey;
import io.lynse.engine.fieldindex.FieldPath;
import io.lynse.engine.postings.PostingsKey;
import io.lynse.model.text.Language;

import java.util.HashSet;
import java.util.Set;

/** Lists the indexes that filters use on a field of a declared type. */
public final class FilterIndexes {

    private FilterIndexes() {}

    /** Returns the indexes for keywords, numbers, booleans and UUIDs. */
    public static Set<PostingsKey<?>> forValues(ElementPath path) {
        return Set.of(
                path.steps().isEmpty()
                        ? new FieldIndexKey(FieldPath.of(path.root()))
                        : new ElementIndexKey(path, false));
    }

    public static Set<PostingsKey<?>> forTimes(ElementPath path) {
        return Set.of(new ElementIndexKey(path, true));
    }

    public static Set<PostingsKey<?>> forGeo(ElementPath path) {
        return forValues(path);
    }

    /**
     * Returns the indexes for text matches. A match is expected to use {@code ANY_TEXT} if that
     * operator can express the analysis. A phrase with length limits needs {@code TEXT_MATCH}.
     */
    public static Set<PostingsKey<?>> forText(ElementPath path, Analysis analysis) {
        boolean whitespace = analysis.tokenizer() == Analysis.Tokenizer.WHITESPACE;
        boolean isPlain =
                (whitespace || analysis.tokenizer() == Analysis.Tokenizer.WORD)
                        && !analysis.foldsToAscii()
                        && analysis.stopLanguages().isEmpty()
                        && analysis.stopWords().isEmpty()
                        && analysis.stemmer() == Language.NONE;
        boolean hasLimits = analysis.lengthMin() > 1 || analysis.lengthMax() != Analysis.UNLIMITED;
        var keys = new HashSet<PostingsKey<?>>();
        if (isPlain)
            keys.add(new MatchIndexKey(path, new Tokenizer(whitespace, analysis.lowercases())));
        if (!isPlain || hasLimits) keys.add(MatchIndexKey.of(path, analysis));
        return Set.copyOf(keys);
    }
}
