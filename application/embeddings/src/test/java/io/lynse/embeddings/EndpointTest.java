package io.lynse.embeddings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;

class EndpointTest {

    @ParameterizedTest
    @CsvSource({"1, 100", "3, 400", "7, 5000", "1000, 5000"})
    void theBackoffDoublesUpToALimit(int attempt, long millis) {
        assertThat(Endpoint.BACKOFF.afterFailures(attempt)).hasMillis(millis);
    }

    @ParameterizedTest
    @CsvSource({"7, 7", "'Thu, 01 Jan 1970 00:01:00 GMT', 60", "-1, 0", "soon, 0"})
    void retryAfterIsSecondsOrADate(String header, long seconds) {
        assertThat(Endpoint.retryAfter(header, Instant.EPOCH)).hasSeconds(seconds);
    }
}
