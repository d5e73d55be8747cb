package io.lynse.engine.filter;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

class RowConditionsTest {
    @Test
    void allConditionsShareTheLimitOfRegularExpressions() {
        var first = new Condition("a REGEXP '(?:abcdefghi){600}'");
        var second = new Condition("b REGEXP '(?:abcdefghi){600}'");

        assertThatCode(() -> parse(first, first)).doesNotThrowAnyException();
        assertThatThrownBy(() -> parse(first, second))
                .isInstanceOf(LynseException.class)
                .hasMessageContaining("too large in total");
    }

    private static RowConditions parse(Condition... conditions) {
        return new RowConditions(
                List.of(conditions),
                RequestMemory.unbounded(),
                Deadline.after(Duration.ofHours(1)));
    }
}
