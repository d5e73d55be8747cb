package io.lynse.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeHostNameTest {

    @ParameterizedTest
    @CsvSource({
        "a.shards.example, a.shards.example:17638, true",
        "a.shards.example, A.Shards.Example., true",
        "a.shards.example., a.shards.example.:7638, true",
        "a.shards.example, localhost:17638, true",
        "a.shards.example, 10.1.2.3:17638, true",
        "a.shards.example, [::ffff:10.1.2.3]:17638, true",
        "a.shards.example, , true",
        "a.shards.example, b.shards.example:17638, false",
        "a.shards.example, a.other.example, false",
        "'', b.shards.example:17638, true"
    })
    void rejectsOnlyTheDnsNamesOfOtherNodes(String own, String authority, boolean accepted) {
        assertThat(new NodeHostName(own).rejectionOf(authority) == null).isEqualTo(accepted);
    }
}
