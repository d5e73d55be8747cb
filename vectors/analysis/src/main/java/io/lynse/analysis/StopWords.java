package io.lynse.analysis;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The stop words of a language. Lucene's lists are not used, because they differ from those of
 * Qdrant and fastembed, and the weights of a BM25 vector depend on them.
 */
public enum StopWords {
    ARABIC("ar"),
    AZERBAIJANI("az"),
    BASQUE("eu"),
    BENGALI("bn"),
    CATALAN("ca"),
    CHINESE("zh"),
    DANISH("da"),
    DUTCH("nl"),
    ENGLISH("en"),
    FINNISH("fi"),
    FRENCH("fr"),
    GERMAN("de"),
    GREEK("el"),
    HEBREW("he"),
    HINGLISH("hi-en"),
    HUNGARIAN("hu"),
    INDONESIAN("id"),
    ITALIAN("it"),
    JAPANESE("jp"),
    KAZAKH("kk"),
    NEPALI("ne"),
    NORWEGIAN("no"),
    PORTUGUESE("pt"),
    ROMANIAN("ro"),
    RUSSIAN("ru"),
    SLOVENE("sl"),
    SPANISH("es"),
    SWEDISH("sv"),
    TAJIK("tg"),
    TURKISH("tr");

    private record ListKey(StopWords language, boolean lowercased) {}

    private static final Map<ListKey, Set<String>> LOADED = new ConcurrentHashMap<>();

    private final String code;

    StopWords(String code) {
        this.code = code;
    }

    /** Returns the list for an English name or a code, in any case, or null if there is none. */
    public static @Nullable StopWords named(String name) {
        for (StopWords language : values()) {
            if (language.name().equalsIgnoreCase(name) || language.code.equalsIgnoreCase(name))
                return language;
        }
        return null;
    }

    /**
     * Like {@link #named}.
     *
     * @throws IllegalArgumentException if there is no such list
     */
    public static StopWords parse(String name) {
        StopWords language = named(name);
        if (language != null) return language;
        throw new IllegalArgumentException(
                "there are no stop words for the language '%.40s'".formatted(name));
    }

    Set<String> words(boolean lowercased) {
        return LOADED.computeIfAbsent(new ListKey(this, lowercased), _ -> load(lowercased));
    }

    private Set<String> load(boolean lowercased) {
        String file = "stopwords/" + Analysis.label(this) + ".txt";
        try (InputStream in = Objects.requireNonNull(StopWords.class.getResourceAsStream(file))) {
            return Arrays.stream(new String(in.readAllBytes(), UTF_8).split("\\s+"))
                    .map(word -> lowercased ? Characters.lowercase(word) : word)
                    .collect(Collectors.toUnmodifiableSet());
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot read the resource " + file, failure);
        }
    }
}
