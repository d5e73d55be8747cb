package io.lynse.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

class IdentityMemoTest {

    @Test
    void computesOnlyForAnotherInstance() {
        var calls = new AtomicInteger();
        var memo = new IdentityMemo<List<String>, Integer>(_ -> calls.incrementAndGet());
        List<String> catalog = List.of("a");
        assertThat(memo.get(catalog)).isOne();
        assertThat(memo.get(catalog)).isOne();
        assertThat(memo.get(new ArrayList<>(catalog))).isEqualTo(2);
    }
}
