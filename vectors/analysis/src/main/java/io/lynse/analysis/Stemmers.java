package io.lynse.analysis;

import io.lynse.error.LynseException;
import io.lynse.model.text.Language;

import org.tartarus.snowball.SnowballStemmer;
import org.tartarus.snowball.ext.ArabicStemmer;
import org.tartarus.snowball.ext.ArmenianStemmer;
import org.tartarus.snowball.ext.BasqueStemmer;
import org.tartarus.snowball.ext.CatalanStemmer;
import org.tartarus.snowball.ext.DanishStemmer;
import org.tartarus.snowball.ext.DutchStemmer;
import org.tartarus.snowball.ext.EnglishStemmer;
import org.tartarus.snowball.ext.EstonianStemmer;
import org.tartarus.snowball.ext.FinnishStemmer;
import org.tartarus.snowball.ext.FrenchStemmer;
import org.tartarus.snowball.ext.GermanStemmer;
import org.tartarus.snowball.ext.GreekStemmer;
import org.tartarus.snowball.ext.HindiStemmer;
import org.tartarus.snowball.ext.HungarianStemmer;
import org.tartarus.snowball.ext.IndonesianStemmer;
import org.tartarus.snowball.ext.IrishStemmer;
import org.tartarus.snowball.ext.ItalianStemmer;
import org.tartarus.snowball.ext.LithuanianStemmer;
import org.tartarus.snowball.ext.NepaliStemmer;
import org.tartarus.snowball.ext.NorwegianStemmer;
import org.tartarus.snowball.ext.PortugueseStemmer;
import org.tartarus.snowball.ext.RomanianStemmer;
import org.tartarus.snowball.ext.RussianStemmer;
import org.tartarus.snowball.ext.SerbianStemmer;
import org.tartarus.snowball.ext.SpanishStemmer;
import org.tartarus.snowball.ext.SwedishStemmer;
import org.tartarus.snowball.ext.TamilStemmer;
import org.tartarus.snowball.ext.TurkishStemmer;

import java.util.function.UnaryOperator;

/** Lucene's Snowball stemmers. */
public final class Stemmers {
    /** Longer tokens are not natural words, and some stemmers take quadratic time. */
    static final int WORD_CHARS_MAX = 100;

    private Stemmers() {}

    /**
     * Returns a function that stems a word, and is not thread-safe. The function keeps a word that
     * is very long or whose stem is empty.
     */
    public static UnaryOperator<String> of(Language language) {
        return switch (language) {
            case NONE -> UnaryOperator.identity();
            case ARABIC -> stemming(new ArabicStemmer());
            case ARMENIAN -> stemming(new ArmenianStemmer());
            case BASQUE -> stemming(new BasqueStemmer());
            case CATALAN -> stemming(new CatalanStemmer());
            case DANISH -> stemming(new DanishStemmer());
            case DUTCH -> stemming(new DutchStemmer());
            case ENGLISH -> stemming(new EnglishStemmer());
            case ESTONIAN -> stemming(new EstonianStemmer());
            case FINNISH -> stemming(new FinnishStemmer());
            case FRENCH -> stemming(new FrenchStemmer());
            case GERMAN -> stemming(new GermanStemmer());
            case GREEK -> stemming(new GreekStemmer());
            case HINDI -> stemming(new HindiStemmer());
            case HUNGARIAN -> stemming(new HungarianStemmer());
            case INDONESIAN -> stemming(new IndonesianStemmer());
            case IRISH -> stemming(new IrishStemmer());
            case ITALIAN -> stemming(new ItalianStemmer());
            case LITHUANIAN -> stemming(new LithuanianStemmer());
            case NEPALI -> stemming(new NepaliStemmer());
            case NORWEGIAN -> stemming(new NorwegianStemmer());
            case PORTUGUESE -> stemming(new PortugueseStemmer());
            case ROMANIAN -> stemming(new RomanianStemmer());
            case RUSSIAN -> stemming(new RussianStemmer());
            case SERBIAN -> stemming(new SerbianStemmer());
            case SPANISH -> stemming(new SpanishStemmer());
            case SWEDISH -> stemming(new SwedishStemmer());
            case TAMIL -> stemming(new TamilStemmer());
            case TURKISH -> stemming(new TurkishStemmer());
        };
    }

    /**
     * Returns the language with an English name or a code.
     *
     * @throws IllegalArgumentException if there is no stemmer for it
     */
    public static Language parse(String name) {
        try {
            return Language.parse(name);
        } catch (LynseException unknown) {
            throw new IllegalArgumentException(
                    "there is no stemmer for the language '%.40s'".formatted(name), unknown);
        }
    }

    private static UnaryOperator<String> stemming(SnowballStemmer snowball) {
        return word -> {
            if (word.length() > WORD_CHARS_MAX) return word;
            snowball.setCurrent(word);
            snowball.stem();
            String stem = snowball.getCurrent();
            return stem.isEmpty() ? word : stem;
        };
    }
}
