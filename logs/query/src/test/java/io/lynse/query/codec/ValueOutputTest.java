package io.lynse.query.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.query.api.QueryException;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

class ValueOutputTest {
    @Test
    void messagesOfAnySizeAreReadBackFromOneReusedOutput() {
        var random = new Random(1);
        var out = new ValueOutput();
        for (int count : List.of(0, 3, 400, 1, 400)) {
            var values = new ArrayList<Object>();
            for (int i = 0; i < count; i++) {
                values.add(random.nextLong());
                values.add(random.nextDouble());
                values.add(Character.toString('a' + i % 26).repeat(random.nextInt(1 << i % 21)));
            }
            assertThat(new ValueInput(out.writeValues(values).take()).readValues())
                    .isEqualTo(values);
        }
        assertThat(out.take()).isEmpty();
    }

    @Test
    void aMessageCanReachItsLimitButNotExceedIt() {
        var out = new ValueOutput();
        var part = new byte[ValueOutput.BYTES_MAX / 512];
        for (int i = 0; i < 512; i++) out.append(part);
        assertThatThrownBy(() -> out.writeByte(1)).isInstanceOf(QueryException.class);
        assertThat(out.take().length).isEqualTo(ValueOutput.BYTES_MAX);
    }
}
