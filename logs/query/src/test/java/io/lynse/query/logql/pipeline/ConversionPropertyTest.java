package io.lynse.query.logql.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.logql.label.Quantities;

import org.junit.jupiter.api.Test;

import java.util.Random;

class ConversionPropertyTest {
    @Test
    void shortDecimalsHaveTheValueThatTheGeneralParserGives() {
        var random = new Random(Long.getLong("lynse.seed", 1));
        for (int i = 0; i < 2_000; i++) {
            var digits = new StringBuilder();
            random.ints(random.nextInt(18), 0, 11)
                    .forEach(each -> digits.append("0123456789.".charAt(each)));
            String text = digits.toString();
            assertThat(Conversion.NUMBER.convert(text)).as(text).isEqualTo(Quantities.number(text));
        }
    }
}
