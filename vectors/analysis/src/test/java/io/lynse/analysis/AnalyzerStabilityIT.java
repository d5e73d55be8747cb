package io.lynse.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.text.Language;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Log entries and stored vectors depend on the terms. If the upgrade of a library changes a
 * checksum, do not update it: see "Text matches" in docs/internals/engine.md.
 */
class AnalyzerStabilityIT {
    @ParameterizedTest
    @CsvSource({
        "tokenizer=word, -284767629",
        "tokenizer=whitespace ascii_folding case_sensitive, -1964307977",
        "tokenizer=multilingual, 1866450121"
    })
    void everyCharacterKeepsItsTerms(String options, int expected) {
        var text = new StringBuilder();
        for (int character = 0; character <= Character.MAX_CODE_POINT; character++) {
            if (character < Character.MIN_SURROGATE || character > Character.MAX_SURROGATE)
                text.append('a').appendCodePoint(character).append(' ');
        }
        assertThat(checksum(options, text.toString())).isEqualTo(expected);
    }

    @Test
    void theDictionariesKeepTheirWords() {
        var random = new Random(1);
        var text = new StringBuilder(stopWords().replace(" ", ""));
        for (String range : List.of("一龥", "ぁヶ", "กฮ", "ກຮ", "កអ", "ကအ")) {
            for (int i = 0; i < 50_000; i++)
                text.append(
                        (char)
                                (range.charAt(0)
                                        + random.nextInt(range.charAt(1) - range.charAt(0))));
        }
        assertThat(checksum("tokenizer=multilingual", text.toString())).isEqualTo(-318428072);
    }

    @Test
    void theStopWordsStayTheSame() {
        assertThat(stopWords().hashCode()).isEqualTo(-1532678870);
    }

    /** The input is the stop words, and words with random endings in each script. */
    @Test
    void theStemsStayTheSame() {
        var random = new Random(1);
        var text = new StringBuilder(stopWords());
        for (String letters :
                List.of(
                        "aaeeiioouybcddfggklmnnprrssttvzäåéëïöüășț",
                        "ааееииоуыяёвгклмнстхшщью",
                        "ααεεηιοουωάέίόκλμνπρσςτ",
                        "աեիոււյկլմնստրց",
                        "اتسفكلمنهويةب",
                        "அகஙடணதநபமயரலளனாிுெை்",
                        "अकगतनमयरलहािीुेों्")) {
            for (int word = 0; word < 10_000; word++) {
                text.append(' ');
                for (int left = 3 + random.nextInt(8); left > 0; left--)
                    text.append(letters.charAt(random.nextInt(letters.length())));
            }
        }
        assertThat(
                        Arrays.stream(Language.values())
                                .map(Language::label)
                                .map(language ->
                                        language
                                                + "="
                                                + checksum(
                                                        "tokenizer=whitespace stemmer=" + language,
                                                        text.toString())))
                .containsExactly(
                        "none=-806414648",
                        "arabic=-1322658073",
                        "armenian=567738380",
                        "basque=-539733504",
                        "catalan=1913145896",
                        "danish=-2018236722",
                        "dutch=-1116514356",
                        "english=914927116",
                        "estonian=950771433",
                        "finnish=-274509463",
                        "french=1371420905",
                        "german=665136752",
                        "greek=1612190520",
                        "hindi=-1208683194",
                        "hungarian=-830020524",
                        "indonesian=122250086",
                        "irish=-1983828142",
                        "italian=482460380",
                        "lithuanian=1057845173",
                        "nepali=1767668651",
                        "norwegian=1383597625",
                        "portuguese=1865662335",
                        "romanian=-1793074276",
                        "russian=96923324",
                        "serbian=408687216",
                        "spanish=655953862",
                        "swedish=-406845662",
                        "tamil=1584580565",
                        "turkish=590159406");
    }

    private static String stopWords() {
        return Arrays.stream(StopWords.values())
                .flatMap(language -> new TreeSet<>(language.words(false)).stream())
                .collect(Collectors.joining(" "));
    }

    private static int checksum(String options, String text) {
        var terms = new StringBuilder();
        AnalyzerTest.analyzer(options)
                .anyQueryTerm(text, _ -> {}, term -> terms.append(term).append(' ').isEmpty());
        return terms.toString().hashCode();
    }
}
