package io.lynse.query.logql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.query.api.QueryException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueryFormatterTest {
    @ParameterizedTest
    @CsvSource(
            delimiterString = " => ",
            textBlock =
"""
{ a = "x  y" ,b=~`[(]`}|="#"!="//"|json!="z" => {a="x  y", b=~`[(]`} |= "#" != "//" | json != "z"
{a="b"}|logfmt --strict n|n >= -1e-3 or(m != "") => {a="b"} | logfmt --strict n | n>=-1e-3 or (m!="")
sum by(a)(rate({a="b"} [5m] offset -1h))>bool-1 => sum by (a) (rate({a="b"}[5m] offset -1h)) > bool -1
vector(1)-1--2 => vector(1) - 1 - -2
vector(1)/on()group_left(a)vector(2) => vector(1) / on () group_left (a) vector(2)
{a="b"}/* why */|unpack => {a="b"} /* why */ | unpack
""")
    void changesOnlyWhiteSpace(String query, String expected) {
        assertThat(QueryFormatter.format(query)).isEqualTo(expected);
        assertThat(QueryFormatter.format(expected)).isEqualTo(expected);
    }

    @Test
    void aCommentStillEndsWithItsLine() {
        assertThat(QueryFormatter.format("{a=`b`} # (not \"this\n|=`c` // end"))
                .isEqualTo("{a=`b`} # (not \"this\n  |= `c` // end");
    }

    @Test
    void aLongQueryIsSplitAtParenthesesStagesAndOperators() {
        String formatted =
                """
                sum by (warehouse) (
                  count_over_time(
                    {service_name="inventory", region=~"north-.*"}
                      |= "reservation was rejected"
                      | logfmt
                      | items>10 [15m]
                  )
                )
                / sum(rate({service_name="inventory"}[15m]))\
                """;
        assertThat(QueryFormatter.format(formatted.replaceAll("\\s+", " "))).isEqualTo(formatted);
    }

    @Test
    void aQueryIsNotFormattedBeyondTheLengthLimit() {
        String query = "{a=`" + "x".repeat(29_990) + "`}|=``";
        assertThat(QueryFormatter.format(query)).isEqualTo(query);
    }

    @Test
    void anInvalidQueryIsRefused() {
        assertThatThrownBy(() -> QueryFormatter.format("{a=`b`})"))
                .isInstanceOf(QueryException.class);
    }
}
