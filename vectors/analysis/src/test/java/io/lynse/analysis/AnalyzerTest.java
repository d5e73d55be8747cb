package io.lynse.analysis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;

class AnalyzerTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    tokenizer=word | It's a Café-bar, 24/7 | it s a café bar 24 7
                    tokenizer=whitespace case_sensitive | It's  a Café-bar | It's a Café-bar
                    ascii_folding | Straße Øl | strasse ol
                    stopwords=en stopword=Fox | The fox and a dog | dog
                    stopwords=en stopword=Fox case_sensitive | The Fox and fox | The fox
                    stemmer=en min_token_len=3 max_token_len=4 | running totals go home | run home
                    tokenizer=prefix min_token_len=2 max_token_len=4 | a big invoice | big invo
                    tokenizer=multilingual | Café ΟΔΟΣ 2024 b2b ｏｎｅ | cafe οδοσ b2b one
                    tokenizer=multilingual | हिन्दी भाषा | हिन्दी भाषा
                    tokenizer=multilingual | 在北京abc | 在 在北 北 北京 京 abc
                    tokenizer=multilingual | これはﾃｽﾄです | これ は テスト です
                    tokenizer=multilingual | ฉันชอบกิน | ฉัน ชอบ กิน
                    stemmer=english | added adding add egged | ad ad add eg
                    stemmer=french | archaïques canoë | archaïqu canoë
                    stemmer=german | aktuellerer subsystem Frauen | aktuell subsyst frau
                    stemmer=romanian | aristocrație | aristocraț
                    stemmer=russian | поймёшь далёки | поймёш далёк
                    stemmer=swedish | nervöst inlöst hopplöst | nervöst inlöst hopplös
                    """)
    void findsTheTermsOfADocument(String options, String text, String expected) {
        var terms = new ArrayList<String>();
        analyzer(options).anyTerm(text, _ -> {}, term -> !terms.add(term));
        assertThat(String.join(" ", terms)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "tokenizer=multilingual, 上海的天气, 上海 的 天气",
        "tokenizer=multilingual, 星期一, 星期 期一",
        "tokenizer=prefix stopwords=en, the end, the end",
        "stopwords=en, the end, end"
    })
    void findsTheTermsOfAQuery(String options, String text, String expected) {
        var terms = new ArrayList<String>();
        analyzer(options).anyQueryTerm(text, _ -> {}, term -> !terms.add(term));
        assertThat(String.join(" ", terms)).isEqualTo(expected);
    }

    @Test
    void anExpandedWordIsBoundedAndDiffersFromOtherWords() {
        String ligatures = "\uFDFA".repeat(5_000);
        List<String> terms =
                multilingualTerms(ligatures + "a " + ligatures + "b " + ligatures + "A");

        assertThat(terms.stream().map(String::length)).hasSize(3).allMatch(chars -> chars < 33_000);
        assertThat(terms.get(0)).isNotEqualTo(terms.get(1)).isEqualTo(terms.get(2));
    }

    @Test
    void aLongHanRunKeepsEveryCharacterAndPair() {
        var text = new StringBuilder();
        var expected = new ArrayList<String>();
        String previous = "";
        for (int i = 0; i < 7_000; i++) {
            String character = Character.toString((i % 2 == 0 ? 0x4E00 : 0x20000) + i);
            if (i > 0) expected.add(previous + character);
            expected.add(character);
            text.append(character);
            previous = character;
        }
        assertThat(multilingualTerms(text.toString())).isEqualTo(expected);
    }

    @Test
    void optionsSurviveARoundTrip() {
        List<String> options =
                List.of(
                        "tokenizer=prefix",
                        "case_sensitive",
                        "ascii_folding",
                        "stopwords=french",
                        "stopwords=german",
                        "stopword=a=b",
                        "stemmer=dutch",
                        "min_token_len=2",
                        "max_token_len=9");
        assertThat(Analysis.parse(options).options()).isEqualTo(options);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "tokenizer",
                "tokenizer=ngram",
                "stemmer=klingon",
                "stopwords=tamil",
                "ascii_folding=false",
                "min_token_len=-1",
                "max_token_len=x"
            })
    void refusesAnInvalidOption(String option) {
        assertThatIllegalArgumentException().isThrownBy(() -> Analysis.parse(List.of(option)));
    }

    private static List<String> multilingualTerms(String text) {
        var terms = new ArrayList<String>();
        analyzer("tokenizer=multilingual").anyTerm(text, _ -> {}, term -> !terms.add(term));
        return terms;
    }

    static Analyzer analyzer(String options) {
        return new Analyzer(Analysis.parse(List.of(options.split(" "))));
    }
}
