package io.lynse.engine.text;

import io.lynse.model.text.Language;

import org.apache.lucene.analysis.CharArraySet;
import org.apache.lucene.analysis.ar.ArabicAnalyzer;
import org.apache.lucene.analysis.ca.CatalanAnalyzer;
import org.apache.lucene.analysis.da.DanishAnalyzer;
import org.apache.lucene.analysis.de.GermanAnalyzer;
import org.apache.lucene.analysis.el.GreekAnalyzer;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.analysis.es.SpanishAnalyzer;
import org.apache.lucene.analysis.et.EstonianAnalyzer;
import org.apache.lucene.analysis.eu.BasqueAnalyzer;
import org.apache.lucene.analysis.fi.FinnishAnalyzer;
import org.apache.lucene.analysis.fr.FrenchAnalyzer;
import org.apache.lucene.analysis.ga.IrishAnalyzer;
import org.apache.lucene.analysis.hi.HindiAnalyzer;
import org.apache.lucene.analysis.hu.HungarianAnalyzer;
import org.apache.lucene.analysis.hy.ArmenianAnalyzer;
import org.apache.lucene.analysis.id.IndonesianAnalyzer;
import org.apache.lucene.analysis.it.ItalianAnalyzer;
import org.apache.lucene.analysis.lt.LithuanianAnalyzer;
import org.apache.lucene.analysis.ne.NepaliAnalyzer;
import org.apache.lucene.analysis.nl.DutchAnalyzer;
import org.apache.lucene.analysis.no.NorwegianAnalyzer;
import org.apache.lucene.analysis.pt.PortugueseAnalyzer;
import org.apache.lucene.analysis.ro.RomanianAnalyzer;
import org.apache.lucene.analysis.ru.RussianAnalyzer;
import org.apache.lucene.analysis.sr.SerbianAnalyzer;
import org.apache.lucene.analysis.sv.SwedishAnalyzer;
import org.apache.lucene.analysis.ta.TamilAnalyzer;
import org.apache.lucene.analysis.tr.TurkishAnalyzer;
import org.jspecify.annotations.Nullable;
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

/** Lucene's Snowball stemmer and stop words for one language. Not thread-safe. */
final class Stemmer {
    /** Longer tokens are not natural words, and some stemmers take quadratic time. */
    private static final int WORD_CHARS_MAX = 100;

    private final SnowballStemmer snowball;
    private final CharArraySet stopWords;

    private Stemmer(SnowballStemmer snowball, CharArraySet stopWords) {
        this.snowball = snowball;
        this.stopWords = stopWords;
    }

    /** Returns a new stemmer, or null for {@link Language#NONE}. */
    static @Nullable Stemmer of(Language language) {
        return switch (language) {
            case NONE -> null;
            case ARABIC -> new Stemmer(new ArabicStemmer(), ArabicAnalyzer.getDefaultStopSet());
            case ARMENIAN ->
                    new Stemmer(new ArmenianStemmer(), ArmenianAnalyzer.getDefaultStopSet());
            case BASQUE -> new Stemmer(new BasqueStemmer(), BasqueAnalyzer.getDefaultStopSet());
            case CATALAN -> new Stemmer(new CatalanStemmer(), CatalanAnalyzer.getDefaultStopSet());
            case DANISH -> new Stemmer(new DanishStemmer(), DanishAnalyzer.getDefaultStopSet());
            case DUTCH -> new Stemmer(new DutchStemmer(), DutchAnalyzer.getDefaultStopSet());
            case ENGLISH -> new Stemmer(new EnglishStemmer(), englishStopWords());
            case ESTONIAN ->
                    new Stemmer(new EstonianStemmer(), EstonianAnalyzer.getDefaultStopSet());
            case FINNISH -> new Stemmer(new FinnishStemmer(), FinnishAnalyzer.getDefaultStopSet());
            case FRENCH -> new Stemmer(new FrenchStemmer(), FrenchAnalyzer.getDefaultStopSet());
            case GERMAN -> new Stemmer(new GermanStemmer(), GermanAnalyzer.getDefaultStopSet());
            case GREEK -> new Stemmer(new GreekStemmer(), GreekAnalyzer.getDefaultStopSet());
            case HINDI -> new Stemmer(new HindiStemmer(), HindiAnalyzer.getDefaultStopSet());
            case HUNGARIAN ->
                    new Stemmer(new HungarianStemmer(), HungarianAnalyzer.getDefaultStopSet());
            case INDONESIAN ->
                    new Stemmer(new IndonesianStemmer(), IndonesianAnalyzer.getDefaultStopSet());
            case IRISH -> new Stemmer(new IrishStemmer(), IrishAnalyzer.getDefaultStopSet());
            case ITALIAN -> new Stemmer(new ItalianStemmer(), ItalianAnalyzer.getDefaultStopSet());
            case LITHUANIAN ->
                    new Stemmer(new LithuanianStemmer(), LithuanianAnalyzer.getDefaultStopSet());
            case NEPALI -> new Stemmer(new NepaliStemmer(), NepaliAnalyzer.getDefaultStopSet());
            case NORWEGIAN ->
                    new Stemmer(new NorwegianStemmer(), NorwegianAnalyzer.getDefaultStopSet());
            case PORTUGUESE ->
                    new Stemmer(new PortugueseStemmer(), PortugueseAnalyzer.getDefaultStopSet());
            case ROMANIAN ->
                    new Stemmer(new RomanianStemmer(), RomanianAnalyzer.getDefaultStopSet());
            case RUSSIAN -> new Stemmer(new RussianStemmer(), RussianAnalyzer.getDefaultStopSet());
            case SERBIAN -> new Stemmer(new SerbianStemmer(), SerbianAnalyzer.getDefaultStopSet());
            case SPANISH -> new Stemmer(new SpanishStemmer(), SpanishAnalyzer.getDefaultStopSet());
            case SWEDISH -> new Stemmer(new SwedishStemmer(), SwedishAnalyzer.getDefaultStopSet());
            case TAMIL -> new Stemmer(new TamilStemmer(), TamilAnalyzer.getDefaultStopSet());
            case TURKISH -> new Stemmer(new TurkishStemmer(), TurkishAnalyzer.getDefaultStopSet());
        };
    }

    /** Adds the possessive ending, which the tokenizer splits off at the apostrophe. */
    private static CharArraySet englishStopWords() {
        var words = CharArraySet.copy(EnglishAnalyzer.getDefaultStopSet());
        words.add("s");
        return words;
    }

    boolean isStopWord(String word) {
        return stopWords.contains(word);
    }

    /** Returns the stem of a lower-case word, or the word if its stem is empty. */
    String stem(String word) {
        if (word.length() > WORD_CHARS_MAX) return word;
        snowball.setCurrent(word);
        snowball.stem();
        String stem = snowball.getCurrent();
        return stem.isEmpty() ? word : stem;
    }
}
