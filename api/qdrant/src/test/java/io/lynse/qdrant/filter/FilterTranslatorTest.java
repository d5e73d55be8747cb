package io.lynse.qdrant.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.TextFormat;

import io.lynse.http.error.HttpRejection;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.Operand;
import io.lynse.model.row.RowId;
import io.lynse.qdrant.model.Schema;
import io.lynse.qdrant.model.VectorSpace;
import io.qdrant.client.grpc.Collections.PayloadIndexParams;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;
import io.qdrant.client.grpc.Collections.PayloadSchemaType;
import io.qdrant.client.grpc.Collections.TextIndexParams;
import io.qdrant.client.grpc.Collections.TokenizerType;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.Common.Filter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The filters are in protobuf's text format. */
class FilterTranslatorTest {
    private static final Schema SCHEMA =
            new Schema(
                    new CollectionName("db", "points"),
                    1,
                    Map.of("s", new VectorSpace.Sparse("s", false)),
                    Map.of(
                            "\"words\"",
                            textIndex(TextIndexParams.newBuilder().setMinTokenLen(2)),
                            "n[].t",
                            textIndex(
                                    TextIndexParams.newBuilder()
                                            .setTokenizer(TokenizerType.Whitespace)
                                            .setLowercase(false)),
                            "folded",
                            textIndex(TextIndexParams.newBuilder().setAsciiFolding(true))),
                    false);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    must { filter {} } should {} | everything
                    must_not { filter {} } | false
                    min_should { min_count: 1 } | false
                    must { field { key: "a" match { keyword: "') OR ('" } } } | any_in('a',''') OR (''')
                    must { is_null { key: '"it\\'s"."b"[01]' } } | is_null('"it''s".b[1]') OR is_null('"it''s".b[1][]')
                    must_not { has_id { has_id { num: 1 } } } must_not { has_id { has_id { num: 2 } } } | NOT has_id(1,2)
                    should { has_vector { has_vector: "s" } } should { has_vector { has_vector: "x" } } | has_sparse('s')
                    must { field { key: "a" range { gt: -inf lt: 2 } } } | any_range('a','>=',-1.7976931348623157E308,'<',2.0)
                    must { field { key: "a" datetime_range { lte { nanos: 1 } } } } | any_datetime('a','<=','1970-01-01T00:00:00.000000001Z')
                    must { field { key: "a" values_count { gt: 1 lte: 18446744073709551615 } } } | value_count('a','>',1,'<=',18446744073709551615)
                    must { field { key: "a" geo_radius { center { lat: 1 lon: -2 } radius: 0.5 } } } | any_geo_radius('a',1.0,-2.0,0.5)
                    must { field { key: "a" geo_bounding_box { top_left { lat: 1 lon: 2 } bottom_right { lat: -3 lon: 4 } } } } | any_geo_box('a',1.0,2.0,-3.0,4.0)
                    should { field { key: "a" match { boolean: true } } } should { field { key: "a" match { except_integers { integers: -1 } } } } | any_not_in('a',-1) OR any_in('a',true)
                    must { slice { total: 4294967295 index: 1 } } | in_slice(1,4294967295)
                    must { field { key: "a" geo_polygon { exterior { points {} points { lat: 1 } points { lon: -2 } points {} } } } } | any_geo_polygon('a','0.0 0.0,1.0 0.0,0.0 -2.0,0.0 0.0')
                    must { field { key: "a" match { text: "A b" } } } | any_text('a','all','A b')
                    must { field { key: "words" match { text: "a Red-fox" } } } | any_text('words','all','Red') AND any_text('words','all','fox')
                    must { field { key: "words" match { phrase: "a b" } } } | text_match('words','phrase','a b','min_token_len=2')
                    must { field { key: "folded" match { text: "a b" } } } | text_match('folded','all_combined','a b','ascii_folding')
                    must { nested { key: "n" filter { must { field { key: "t" match { phrase: "a-b c" } } } } } } | any_object('n',any_text('t','phrase','a-b c','whitespace','case_sensitive'))
                    must { nested { key: "n" filter { must_not { has_id { has_id { num: 1 } } } } } } | any_object('n',true)
                    """)
    void translates(String filter, String expected) throws Exception {
        assertThat(translate(filter)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "min_should { min_count: 0 }",
                "must { field { key: 'a' } }",
                "must { is_null { key: 'a b' } }",
                "must { is_null { key: '[0]' } }",
                "must { field { key: 'a' range { gt: nan } } }",
                "must { field { key: 'a' geo_radius { center { lat: 91 } } } }",
                "must { slice { total: 2 index: 2 } }",
                "must { slice { total: 0 } }",
                "must { field { key: 'a' geo_polygon {} } }",
                "must { field { key: 'a' geo_polygon { exterior { points {} points { lat: 1 }"
                        + " points { lon: 1 } points { lon: 2 } } } } }"
            })
    void rejectsInvalidAndUnsupportedFilters(String filter) {
        assertThatThrownBy(() -> translate(filter)).isInstanceOf(HttpRejection.class);
    }

    @Test
    void theLimitOfValuesCoversAllListsAndLeavesRoomForTheAdapter() {
        var half = Common.Condition.newBuilder();
        half.getFieldBuilder()
                .setKey("a")
                .getMatchBuilder()
                .getIntegersBuilder()
                .addAllIntegers(Collections.nCopies(FilterTranslator.VALUES_MAX / 2, 1L));
        var filter = Filter.newBuilder().addMust(half).addMust(half);

        Condition full = Objects.requireNonNull(FilterTranslator.translate(filter.build(), SCHEMA));
        Condition examples =
                FilterTranslator.lacksId(
                        List.of(RowId.of(1), RowId.of(2), RowId.of(3), RowId.of(4)));
        assertThat(FilterTranslator.and(full, examples).text()).endsWith("has_id(1,2,3,4))");

        filter.addMustBuilder()
                .getFilterBuilder()
                .addMustBuilder()
                .getHasIdBuilder()
                .addHasIdBuilder()
                .setNum(1);
        assertThatThrownBy(() -> FilterTranslator.translate(filter.build(), SCHEMA))
                .isInstanceOf(HttpRejection.class)
                .hasMessageContaining("200000 ids");
    }

    @Test
    void textMatchesStopCopyingStopWordsAtTheLimitOfTheFilter() {
        var index = TextIndexParams.newBuilder();
        for (int i = 0; i < 5_000; i++) index.getStopwordsBuilder().addCustom("word" + i);
        TextIndexes.validate(index.build());
        var match = new TextMatch(Operand.of("a"), index.build(), false, new FilterSize());

        assertThat(match.anyWord("x").toCondition().isLong()).isFalse();
        assertThat(match.phrase("x")).isNotNull();
        assertThatThrownBy(() -> match.allWords("x")).isInstanceOf(HttpRejection.class);

        index.getStopwordsBuilder().addCustom("more");
        assertThatThrownBy(() -> TextIndexes.validate(index.build()))
                .hasMessageContaining("stopwords.custom");
    }

    @Test
    void limitsDepthAndConditionsButNotAlternativeValues() throws Exception {
        int count = FilterTranslator.CONDITIONS_MAX + 1;
        assertThat(
                        translate(
                                "should { filter { must { field { key: 'a' match { integer: 1 } } } } }"
                                        .repeat(count)))
                .isEqualTo("any_in('a'" + ",1".repeat(count) + ")");
        assertThatThrownBy(() -> translate("should { is_null { key: 'a' } }".repeat(count)))
                .isInstanceOf(HttpRejection.class);
        int depth = FilterTranslator.DEPTH_MAX;
        assertThatThrownBy(() -> translate("must { filter {".repeat(depth) + "} }".repeat(depth)))
                .isInstanceOf(HttpRejection.class);
    }

    private static String translate(String filter) throws TextFormat.ParseException {
        Condition where =
                FilterTranslator.translate(TextFormat.parse(filter, Filter.class), SCHEMA);
        return where == null ? "everything" : where.text();
    }

    private static PayloadSchemaInfo textIndex(TextIndexParams.Builder settings) {
        return PayloadSchemaInfo.newBuilder()
                .setDataType(PayloadSchemaType.Text)
                .setParams(PayloadIndexParams.newBuilder().setTextIndexParams(settings))
                .build();
    }
}
