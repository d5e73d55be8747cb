package io.lynse.query.logql.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.query.command.QueryParser;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

class TenantSelectorsTest {
    /** An {@code @} marks a selector that names {@code index}, and a {@code %} any other one. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{@a=`1`, index=`x`} |= `{index}` | line_format \"{{.index}}\\\"{\"",
                "{%a=`index`} | index=`x` | took > 1.5µs # {index=`x`}",
                "{ /* { */ %}",
                "sum(rate({%indexed=`1`}[5m])) / -2 * sum(rate(({@index=~`.+`})[1h30m] offset 1m))",
                "vector(1)"
            })
    void addsTheMatcherToSelectorsOnly(String marked) {
        String query = marked.replaceAll("[@%]", "");

        assertThat(TenantSelectors.add(query, List.of())).isEqualTo(query);
        assertThat(TenantSelectors.add(query, List.of("a")))
                .isEqualTo(marked.replace("%", "").replace("@", "__tenant_id__=`a`,"));
        assertThat(TenantSelectors.add(query, List.of("a", "b")))
                .isEqualTo(marked.replaceAll("[@%]", "__tenant_id__!=``,").replace(",}", "}"));
    }

    @Test
    void anErrorHasThePositionInTheClientsText() {
        assertThatThrownBy(() -> TenantSelectors.add("{a=1}", List.of("a", "b")))
                .hasMessageContaining("position 4");
    }

    @Test
    void aShardWithoutTheLabelRefusesTheQuery() {
        assertThat(QueryParser.parse("| logql entries \"{__tenant_id__!=``}\"").version())
                .isEqualTo(4);
    }
}
