package io.lynse.http.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.backend.health.HealthReport;
import io.lynse.backend.health.HealthReport.Overall;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.error.HttpRejection;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.support.GenericApplicationContext;

import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;

class HealthControllerTest {

    @ParameterizedTest
    @CsvSource({
        "DOWN, '', 200",
        "HEALTHY, wait_for=healthy, 200",
        "HEALTHY, wait_for=degraded, 200",
        "DEGRADED, wait_for=degraded, 200",
        "DEGRADED, wait_for=healthy&timeout=1ms, 503",
        "DOWN, wait_for=degraded&timeout=1ms, 503"
    })
    void onlyAWaitThatTimesOutFails(Overall status, String query, int expected) {
        assertThat(get(always(status), query)).isEqualTo(expected);
    }

    @Test
    void aWaitEndsWhenTheStatusIsReached() {
        var statuses = List.of(Overall.DOWN, Overall.DEGRADED, Overall.HEALTHY).iterator();
        var controller = new HealthController(() -> new HealthReport(statuses.next(), List.of()));

        assertThat(get(controller, "wait_for=healthy&timeout=5m")).isEqualTo(200);
        assertThat(statuses.hasNext()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "wait_for=green",
                "wait_for=down",
                "timeout=30",
                "timeout=-1s",
                "timeout=301s",
                "timeout=999999999w"
            })
    void rejectsAnInvalidParameter(String query) {
        assertThatThrownBy(() -> get(always(Overall.HEALTHY), query))
                .isInstanceOfSatisfying(
                        HttpRejection.class,
                        rejection -> assertThat(rejection.status()).isEqualTo(400))
                .hasMessageStartingWith(query.substring(0, query.indexOf('=')));
    }

    @Test
    void rejectsAWaitBeyondTheLimitAndEndsTheOthersAtShutdown() throws Exception {
        HealthController controller = always(Overall.DOWN);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            CompletionService<Integer> calls = new ExecutorCompletionService<>(threads);
            for (int i = 0; i <= HealthController.WAITS_MAX; i++) {
                var _ = calls.submit(() -> get(controller, "wait_for=healthy&timeout=5m"));
            }
            assertThat(calls.take().exceptionNow())
                    .isInstanceOfSatisfying(
                            HttpRejection.class,
                            rejection -> assertThat(rejection.status()).isEqualTo(429));
            assertThat(get(controller, "")).isEqualTo(200);

            controller.onApplicationEvent(new ContextClosedEvent(new GenericApplicationContext()));
            for (int i = 0; i < HealthController.WAITS_MAX; i++)
                assertThat(calls.take().get()).isEqualTo(503);
        }
    }

    private static HealthController always(Overall status) {
        return new HealthController(() -> new HealthReport(status, List.of()));
    }

    private static int get(HealthController controller, String query) {
        return controller.respond(new QueryParameters(query)).getStatusCode().value();
    }
}
