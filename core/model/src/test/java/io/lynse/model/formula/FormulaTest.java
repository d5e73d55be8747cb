package io.lynse.model.formula;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.error.LynseException;
import io.lynse.model.change.KeyPath;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.PathSyntax;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;

class FormulaTest {
    private static final Map<String, Object> ORIGIN = Map.of("lat", 0, "lon", 0);
    private static final Object MISSING = Map.of("field", "missing");
    private static final String UNUSABLE = "in the payload and/or in the formula defaults";
    private static final String NOT_FINITE = "produced a non-finite number";

    private static final Map<String, List<@Nullable Object>> ELEMENTS =
            Map.of(
                    "price", Arrays.<@Nullable Object>asList(20L),
                    "nothing", Arrays.<@Nullable Object>asList((Object) null),
                    "several", Arrays.<@Nullable Object>asList(1L, 2.5),
                    "mixed", Arrays.<@Nullable Object>asList("text", 4L),
                    "day", Arrays.<@Nullable Object>asList("1970-01-02T01:00:00.5+01:00"),
                    "pole", Arrays.<@Nullable Object>asList(Map.of("lat", 90L, "lon", 0.0)),
                    "nowhere", Arrays.<@Nullable Object>asList(Map.of("lat", 91L, "lon", 0.0)));

    private static final FormulaEvaluator.Row ROW =
            new FormulaEvaluator.Row() {
                @Override
                public RowId id() {
                    return RowId.of(7);
                }

                @Override
                public float score(int source) {
                    return source == 0 ? 0.25f : Float.NaN;
                }

                @Override
                public List<@Nullable Object> elements(KeyPath path) {
                    return ELEMENTS.getOrDefault(PathSyntax.format(path.segments()), List.of());
                }

                @Override
                public boolean matches(Condition where) {
                    return where.text().equals("yes");
                }
            };

    static final List<Arguments> VALUES =
            List.of(
                    arguments(1.5, 1.5),
                    arguments(Map.of("score", 0, "default", 9), 0.25),
                    arguments(Map.of("score", 1), 0),
                    arguments(Map.of("score", 1, "default", 9), 9),
                    arguments(Map.of("field", "price", "default", 9), 20),
                    arguments(Map.of("field", "nothing", "default", 9), 9),
                    arguments(Map.of("field", "mixed", "skip_other_types", true), 4),
                    arguments(Map.of("datetime", "1970-01-02"), 86_400),
                    arguments(Map.of("datetime_field", "day"), 86_400.5),
                    arguments(Map.of("datetime_field", "missing", "default", "1970-01-02"), 86_400),
                    arguments(Map.of("geo_distance", "pole", "origin", ORIGIN), 10_007_557),
                    arguments(Map.of("geo_distance", "x", "origin", ORIGIN, "default", ORIGIN), 0),
                    arguments(Map.of("where", "yes"), 1),
                    arguments(Map.of("sum", List.of()), 0),
                    arguments(Map.of("sum", List.of(1, 2, 4)), 7),
                    arguments(Map.of("mult", List.of()), 1),
                    arguments(Map.of("mult", List.of(2, 3)), 6),
                    arguments(Map.of("mult", List.of(Map.of("where", "no"), MISSING)), 0),
                    arguments(Map.of("div", List.of(1, 4)), 0.25),
                    arguments(Map.of("div", List.of(0, MISSING)), 0),
                    arguments(Map.of("div", List.of(1, 0), "by_zero_default", 5), 5),
                    arguments(Map.of("pow", List.of(2, 3)), 8),
                    arguments(Map.of("neg", 2), -2),
                    arguments(Map.of("abs", -2), 2),
                    arguments(Map.of("sqrt", 9), 3),
                    arguments(Map.of("exp", 1), Math.E),
                    arguments(Map.of("log10", 1000), 3),
                    arguments(Map.of("ln", Math.E), 1),
                    arguments(Map.of("max", List.of(-3, -1, -2)), -1),
                    arguments(Map.of("min", List.of(3, 1, 2)), 1),
                    arguments(Map.of("acosh", 1), 0),
                    arguments(Map.of("acosh", Math.cosh(2)), 2),
                    arguments(Map.of("acosh", Math.cosh(512)), 512),
                    arguments(Map.of("lin_decay", -1), 0.5),
                    arguments(Map.of("lin_decay", 3), 0),
                    arguments(Map.of("lin_decay", 3, "midpoint", 1), 1),
                    arguments(Map.of("exp_decay", 4, "target", 10, "scale", 2), 0.125),
                    arguments(Map.of("gauss_decay", 4, "scale", 2, "midpoint", 0.1), 1e-4));

    static final List<Arguments> FAILURES =
            List.of(
                    arguments(MISSING, UNUSABLE),
                    arguments(Map.of("mult", List.of(MISSING, 0)), UNUSABLE),
                    arguments(Map.of("field", "several", "default", 1), UNUSABLE),
                    arguments(Map.of("field", "day", "default", 1), UNUSABLE),
                    arguments(Map.of("datetime_field", "price"), UNUSABLE),
                    arguments(Map.of("geo_distance", "nowhere", "origin", ORIGIN), UNUSABLE),
                    arguments(Map.of("div", List.of(1, 0)), NOT_FINITE),
                    arguments(Map.of("sqrt", -1), NOT_FINITE),
                    arguments(Map.of("acosh", 0.5), NOT_FINITE),
                    arguments(Map.of("max", List.of(1, MISSING)), UNUSABLE),
                    arguments(Map.of("pow", List.of(-1, 0.5)), NOT_FINITE),
                    arguments(Map.of("exp_decay", Map.of("ln", 0)), NOT_FINITE),
                    arguments(Map.of("exp", 100), NOT_FINITE));

    static final List<Arguments> INVALID =
            List.of(
                    arguments("price", "a number or an object"),
                    arguments(Map.of("max", 1), "max"),
                    arguments(Map.of("neg", 1, "abs", 1), "has no option"),
                    arguments(Map.of("field", "a", "defaults", 1), "defaults"),
                    arguments(Map.of("field", "a", "default", "one"), "default"),
                    arguments(Map.of("field", "a..b"), "path"),
                    arguments(Map.of("score", 0.5), "score"),
                    arguments(Map.of("score", -1), "score"),
                    arguments(Map.of("div", List.of(1)), "div"),
                    arguments(Map.of("datetime", "today"), "today"),
                    arguments(Map.of("geo_distance", "a"), "origin"),
                    arguments(Map.of("exp_decay", 1, "scale", 0), "scale"),
                    arguments(Map.of("exp_decay", 1, "midpoint", 1), "midpoint"),
                    arguments(Double.NaN, "finite"),
                    arguments(nested(Formula.DEPTH_MAX + 1), "nested"),
                    arguments(sumOf(Formula.TERMS_MAX, 1), "expressions"),
                    arguments(sumOf(3, Map.of("where", "x".repeat(100_000))), "characters"));

    @ParameterizedTest(name = "{0}")
    @FieldSource("VALUES")
    void evaluates(Object json, double expected) {
        Formula formula = FormulaSyntax.parse(json);

        assertThat((double) FormulaEvaluator.score(formula, ROW))
                .isCloseTo(expected, within(Math.abs(expected) * 1e-6));
        assertThat(throughFields(formula)).isEqualTo(formula);
    }

    @ParameterizedTest(name = "{0}")
    @FieldSource("FAILURES")
    void failsAndNamesTheRow(Object json, String phrase) {
        Formula formula = FormulaSyntax.parse(json);

        assertThatThrownBy(() -> FormulaEvaluator.score(formula, ROW))
                .isInstanceOf(LynseException.class)
                .hasMessageContainingAll(phrase, "id 7");
    }

    @ParameterizedTest(name = "{index}: {1}")
    @FieldSource("INVALID")
    void refuses(Object json, String named) {
        assertThatThrownBy(() -> FormulaSyntax.parse(json))
                .isInstanceOf(LynseException.class)
                .hasMessageContainingAll("formula", named);
    }

    @Test
    void theDeepestFormulaFitsIntoTheEncodingOfFields() {
        Formula deepest = FormulaSyntax.parse(nested(Formula.DEPTH_MAX));

        assertThat(throughFields(deepest)).isEqualTo(deepest);
    }

    @Test
    void aScoreOfZeroHasNoSign() {
        float score = FormulaEvaluator.score(FormulaSyntax.parse(Map.of("neg", 0)), ROW);

        assertThat(Float.compare(score, 0)).isZero();
    }

    private static Formula throughFields(Formula formula) {
        return FormulaSyntax.decode(Fields.checked(FormulaSyntax.encode(formula).encoded()));
    }

    private static Object nested(int depth) {
        return depth == 1
                ? Map.of("geo_distance", "a", "origin", ORIGIN)
                : sumOf(1, nested(depth - 1));
    }

    private static Object sumOf(int count, Object term) {
        return Map.of("sum", Collections.nCopies(count, term));
    }
}
