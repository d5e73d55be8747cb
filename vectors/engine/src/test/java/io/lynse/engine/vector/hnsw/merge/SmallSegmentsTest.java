package io.lynse.engine.vector.hnsw.merge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.LinkedHashMap;

class SmallSegmentsTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "three segments stay, 100 5 6, ''",
        "large segments do not count, 2000 3000 100 5 6, ''",
        "single rows do not copy the collection, 100 5 6 7, 5 6 7",
        "at least two segments merge, 100 40 15 5, 15 5",
        "grown segments join the largest, 100 60 41 5, 100 60 41 5"
    })
    void selectsAMerge(String when, String kibibytes, String expected) {
        var sizes = new LinkedHashMap<String, Long>();
        for (String size : kibibytes.split(" ", -1)) sizes.put(size, Long.parseLong(size) << 10);

        assertThat(String.join(" ", SmallSegments.selectMerge(sizes))).isEqualTo(expected);
    }
}
