package io.lynse.http.error;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.error.LynseError;
import io.lynse.error.ReasonCode;
import io.lynse.http.error.LogErrors.LogError;
import io.lynse.query.api.QueryException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.time.Duration;
import java.util.List;

class LogErrorsTest {

    static final List<Arguments> TABLE =
            List.of(
                    arguments(LynseError.invalid("index", "bad name"), 400, "VALIDATION_ERROR"),
                    arguments(new LynseError.PayloadTooLarge(2, 1), 413, "INVALID_REQUEST"),
                    arguments(new LynseError.KeyReused(), 422, "IDEMPOTENCY_KEY_REUSED"),
                    arguments(new LynseError.Internal("bug"), 500, "INTERNAL_ERROR"),
                    arguments(
                            new LynseError.Overloaded("full", Duration.ZERO), 503, "BACKPRESSURE"),
                    arguments(
                            new LynseError.Unavailable("no primary", Duration.ZERO),
                            503,
                            "NOT_ENOUGH_REPLICAS"),
                    arguments(new LynseError.DeadlineExceeded("slow"), 504, "QUERY_TIMEOUT"),
                    arguments(
                            new LynseError.OutcomeUnknown(
                                    "reworded", ReasonCode.TOO_FEW_IN_SYNC_MEMBERS),
                            503,
                            "NOT_ENOUGH_REPLICAS"),
                    arguments(
                            new LynseError.OutcomeUnknown("stream min_active_members"),
                            504,
                            "OUTCOME_UNKNOWN"),
                    arguments(new LynseError.OutcomeUnknown("lost"), 504, "OUTCOME_UNKNOWN"));

    @ParameterizedTest
    @FieldSource("TABLE")
    void errorHasItsStatusAndCode(LynseError error, int status, String code) {
        assertThat(LogErrors.of(error))
                .extracting(LogError::status, LogError::code, LogError::message)
                .containsExactly(status, code, error.message());
    }

    @Test
    void anIncompleteDeletionHasNoRetryAfter() {
        ReasonCode code = ReasonCode.INCOMPLETE_DELETION;
        assertThat(LogErrors.of(new LynseError.Unavailable("x", Duration.ZERO, code)).retryAfter())
                .isNull();
        assertThat(
                        LogErrors.of(
                                        new QueryException(
                                                QueryException.Code.SHARDS_UNAVAILABLE,
                                                "x",
                                                null,
                                                code))
                                .retryAfter())
                .isNull();
    }
}
