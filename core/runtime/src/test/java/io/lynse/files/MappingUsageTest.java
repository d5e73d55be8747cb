package io.lynse.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.files.MappingUsage.Purpose;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Arrays;

class MappingUsageTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    59    | 100        | false | []
                    60    | 100        | true  | []
                    65    | 100        | true  | [INDEX_FILE]
                    75    | 100        | true  | [INDEX_FILE, NEW_COLLECTION]
                    80    | 100        | true  | [INDEX_FILE, NEW_COLLECTION, SMALL_FILE]
                    90    | 100        | true  | [INDEX_FILE, NEW_COLLECTION, SMALL_FILE, LARGE_FILE]
                    70000 | 2147483642 | false | []
                    """)
    void theWarningPrecedesEveryRefusal(int used, int limit, boolean warns, String refused) {
        var usage = new MappingUsage(used, limit);

        assertThat(usage.isNearLimit()).isEqualTo(warns);
        assertThat(Arrays.stream(Purpose.values()).filter(each -> !usage.allows(each)).toList())
                .hasToString(refused);
    }
}
