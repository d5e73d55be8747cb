package io.lynse.qdrant.server;

import io.lynse.analysis.Analysis;
import io.lynse.analysis.Analysis.Tokenizer;
import io.lynse.analysis.Analyzer;
import io.lynse.analysis.Bm25Encoder;
import io.lynse.analysis.Stemmers;
import io.lynse.analysis.StopWords;
import io.lynse.model.text.Language;
import io.lynse.qdrant.model.JsonValues;
import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.JsonWithInt.Value;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Reads the options of a document for the model {@code Qdrant/bm25}. */
final class Bm25Options {
    /** The languages for which {@code language} selects a stemmer in Qdrant, with their codes. */
    private static final Set<String> STEMMED =
            Set.of(
                    """
                    arabic ar armenian hy danish da dutch nl english en finnish fi french fr german
                    de greek el hungarian hu italian it norwegian no portuguese pt romanian ro
                    russian ru spanish es swedish sv tamil ta turkish tr\
                    """
                            .split("\\s"));

    /** The members that have not been read. */
    private final Map<Object, @Nullable Object> members;

    private Bm25Options(Map<?, ?> members) {
        this.members = new HashMap<>(members);
    }

    /** Returns the encoder, or throws Qdrant's error for an invalid or unknown option. */
    static Bm25Encoder encoder(Map<String, Value> options) {
        var members = new HashMap<String, @Nullable Object>();
        options.forEach((name, value) -> members.put(name, JsonValues.toJava(value)));
        try {
            return new Bm25Options(members).read();
        } catch (IllegalArgumentException invalid) {
            throw QdrantErrors.wrongInput(
                    "Invalid BM25 config in document.options: " + invalid.getMessage());
        }
    }

    private Bm25Encoder read() {
        // As in Qdrant, a name that is unknown or not in lower case selects nothing.
        String language = take("language", String.class, "a string", "english");
        if (!language.equals(language.toLowerCase(Locale.ROOT))) language = "none";
        var stopLanguages = new HashSet<StopWords>();
        var stopWords = new HashSet<String>();
        switch (members.remove("stopwords")) {
            case null -> {
                if (StopWords.named(language) instanceof StopWords list) stopLanguages.add(list);
            }
            case String name -> stopLanguages.add(StopWords.parse(name));
            case Map<?, ?> object -> {
                var lists = new Bm25Options(object);
                for (String name : lists.strings("languages"))
                    stopLanguages.add(StopWords.parse(name));
                stopWords.addAll(lists.strings("custom"));
                lists.requireNoMore();
            }
            default -> throw wrongType("stopwords", "a language or an object");
        }
        var analysis =
                new Analysis(
                        Tokenizer.parse(take("tokenizer", String.class, "a string", "word")),
                        take("lowercase", Boolean.class, "a boolean", true),
                        take("ascii_folding", Boolean.class, "a boolean", false),
                        stopLanguages,
                        stopWords,
                        stemmer(language),
                        length("min_token_len", 0),
                        length("max_token_len", Analysis.UNLIMITED));
        var encoder =
                new Bm25Encoder(
                        new Analyzer(analysis),
                        number("k", Bm25Encoder.DEFAULT_K),
                        number("b", Bm25Encoder.DEFAULT_B),
                        number("avg_len", Bm25Encoder.DEFAULT_AVERAGE_LENGTH));
        requireNoMore();
        return encoder;
    }

    private Language stemmer(String language) {
        Object given = members.remove("stemmer");
        if (given == null)
            return STEMMED.contains(language) ? Stemmers.parse(language) : Language.NONE;
        if (!(given instanceof Map<?, ?> object)) throw wrongType("stemmer", "an object");
        var stemmer = new Bm25Options(object);
        Language chosen =
                switch (stemmer.take("type", String.class, "a string", "")) {
                    case "none" -> Language.NONE;
                    case "snowball" -> {
                        String name = stemmer.take("language", String.class, "a string", "");
                        if (name.isEmpty()) throw wrongType("stemmer.language", "a language");
                        yield Stemmers.parse(name);
                    }
                    default -> throw wrongType("stemmer.type", "snowball or none");
                };
        stemmer.requireNoMore();
        return chosen;
    }

    private List<String> strings(String name) {
        String expected = "a list of strings";
        List<?> values = take(name, List.class, expected, List.of());
        if (!values.stream().allMatch(String.class::isInstance)) throw wrongType(name, expected);
        return values.stream().map(String.class::cast).toList();
    }

    private double number(String name, double fallback) {
        return take(name, Number.class, "a number", fallback).doubleValue();
    }

    private int length(String name, int fallback) {
        String expected = "an integer that is not negative";
        long length = take(name, Long.class, expected, (long) fallback);
        if (length < 0) throw wrongType(name, expected);
        return (int) Math.min(length, Analysis.UNLIMITED);
    }

    private <T> T take(String name, Class<T> type, String expected, T fallback) {
        Object value = members.remove(name);
        if (value == null) return fallback;
        if (!type.isInstance(value)) throw wrongType(name, expected);
        return type.cast(value);
    }

    private void requireNoMore() {
        if (members.isEmpty()) return;
        throw new IllegalArgumentException(
                "unknown option '%.40s'".formatted(members.keySet().iterator().next()));
    }

    private static IllegalArgumentException wrongType(String name, String expected) {
        return new IllegalArgumentException(name + " must be " + expected);
    }
}
