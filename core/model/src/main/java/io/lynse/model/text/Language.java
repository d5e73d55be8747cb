package io.lynse.model.text;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionProperties;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The language that selects the stemmer and the stop words of text search. */
public enum Language {
    /** No stemming and no stop words. */
    NONE(""),
    ARABIC("ar"),
    ARMENIAN("hy"),
    BASQUE("eu"),
    CATALAN("ca"),
    DANISH("da"),
    DUTCH("nl"),
    ENGLISH("en"),
    ESTONIAN("et"),
    FINNISH("fi"),
    FRENCH("fr"),
    GERMAN("de"),
    GREEK("el"),
    HINDI("hi"),
    HUNGARIAN("hu"),
    INDONESIAN("id"),
    IRISH("ga"),
    ITALIAN("it"),
    LITHUANIAN("lt"),
    NEPALI("ne"),
    NORWEGIAN("no"),
    PORTUGUESE("pt"),
    ROMANIAN("ro"),
    RUSSIAN("ru"),
    SERBIAN("sr"),
    SPANISH("es"),
    SWEDISH("sv"),
    TAMIL("ta"),
    TURKISH("tr");

    private final String code;

    Language(String code) {
        this.code = code;
    }

    /** Returns the name that is stored and sent to other nodes. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the language of a collection with the given properties. */
    public static Language of(Map<String, String> properties) {
        return parse(properties.getOrDefault(CollectionProperties.LANGUAGE, ""));
    }

    /**
     * Parses an English name or an ISO 639-1 code, in any case. An empty string is {@link #NONE}.
     *
     * @throws LynseException InvalidArgument if the language is not supported
     */
    public static Language parse(String text) {
        for (Language language : values()) {
            if (language.name().equalsIgnoreCase(text) || language.code.equalsIgnoreCase(text)) {
                return language;
            }
        }
        String supported =
                Arrays.stream(values()).map(Language::label).collect(Collectors.joining(", "));
        throw new LynseException(
                LynseError.invalid(
                        CollectionProperties.LANGUAGE,
                        "language '%.40s' has no stemmer; use none, which searches text in any language, or another of: %s"
                                .formatted(text, supported)));
    }
}
