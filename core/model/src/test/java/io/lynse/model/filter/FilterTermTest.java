package io.lynse.model.filter;

import static io.lynse.model.filter.FilterTerm.all;
import static io.lynse.model.filter.FilterTerm.any;
import static io.lynse.model.filter.FilterTerm.not;
import static io.lynse.model.filter.FilterTerm.verbatim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.model.filter.FilterTerm.Comparison;
import io.lynse.model.row.RowId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Collections;
import java.util.List;

/** Nodes of older releases parse these texts. */
class FilterTermTest {
    private static final FilterTerm VECTOR = FilterTerm.call(TypedOperator.HAS_VECTOR);
    private static final FilterTerm MISSING = FilterTerm.isNull(Operand.field(List.of("a", "\"")));
    private static final FilterTerm EQUAL =
            FilterTerm.compare(Operand.field("not"), Comparison.EQUAL, Operand.of("it's"));

    static final List<Arguments> TEXTS =
            List.of(
                    arguments(not(MISSING), "\"a\".\"\"\"\" IS NOT NULL"),
                    arguments(not(EQUAL), "NOT (\"not\" = 'it''s')"),
                    arguments(all(FilterTerm.TRUE, not(VECTOR)), "NOT has_vector()"),
                    arguments(all(verbatim("a OR b"), verbatim("c")), "(a OR b) AND (c)"),
                    arguments(
                            all(any(EQUAL, VECTOR), VECTOR),
                            "(\"not\" = 'it''s' OR has_vector()) AND has_vector()"),
                    arguments(
                            FilterTerm.atLeast(2, List.of(EQUAL, VECTOR, not(VECTOR))),
                            "at_least(2,(\"not\" = 'it''s'),has_vector(),(NOT has_vector()))"),
                    arguments(
                            any(
                                    FilterTerm.hasId(List.of(RowId.of(1))),
                                    FilterTerm.hasId(List.of(RowId.of("1")))),
                            "has_id(1,'1')"),
                    arguments(FilterTerm.hasId(List.of()), "false"));

    @ParameterizedTest(name = "{1}")
    @FieldSource("TEXTS")
    void prints(FilterTerm term, String text) {
        assertThat(term.text()).isEqualTo(text);
    }

    @Test
    void aLongListDoesNotOverflowTheStack() {
        assertThat(any(Collections.nCopies(100_000, VECTOR)).text())
                .isEqualTo("has_vector()" + " OR has_vector()".repeat(99_999));
    }

    @ParameterizedTest
    @ValueSource(doubles = {Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY})
    void aNumberMustBeFinite(double value) {
        assertThatIllegalArgumentException().isThrownBy(() -> Operand.of(value));
    }
}
