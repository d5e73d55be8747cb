package io.lynse.embeddings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.config.settings.EmbeddingSettings;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.model.text.Embedder.Purpose;
import io.lynse.testkit.http.MockEmbeddings;
import io.lynse.testkit.http.MockEmbeddings.Response;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** How the client reacts to an endpoint's rate limits and redirects. */
class CachingEmbedderIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @AutoClose private final MockEmbeddings endpoint = new MockEmbeddings();

    @AutoClose
    private final CachingEmbedder embedder =
            new CachingEmbedder(
                    new EmbeddingSettings(
                            endpoint.url(),
                            MockEmbeddings.MODEL,
                            null,
                            null,
                            null,
                            null,
                            32,
                            4,
                            TIMEOUT),
                    new SimpleMeterRegistry());

    @Test
    void aRateLimitIsRetriedMoreOftenThanOtherErrors() {
        endpoint.respondWith(request ->
                endpoint.requests().size() <= 4
                        ? new Response(429, "busy")
                        : MockEmbeddings.embed(request));

        assertThat(embed(Deadline.after(TIMEOUT))).hasSize(1);
        assertThat(endpoint.requests()).hasSize(5);
    }

    @Test
    void aCancelledQueryStopsWaitingForARateLimit() {
        var control = new QueryControl();
        endpoint.respondWith(_ -> {
            control.cancel(LynseError.invalid("test", "cancelled"));
            return new Response(429, "busy");
        });

        assertThatThrownBy(() -> embed(Deadline.after(TIMEOUT).controlledBy(control)))
                .isInstanceOf(LynseException.class);
        assertThat(endpoint.requests()).hasSize(1);
    }

    @Test
    void aRedirectIsNotFollowed() {
        endpoint.respondWith(_ -> new Response(307, Map.of("Location", endpoint.url()), "moved"));

        assertThatThrownBy(() -> embed(Deadline.after(TIMEOUT)))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed ->
                                assertThat(failed.error())
                                        .isInstanceOf(LynseError.Unavailable.class));
        assertThat(endpoint.requests()).hasSize(1);
    }

    private List<float[]> embed(Deadline deadline) {
        return embedder.embed(List.of("blue sky"), Purpose.QUERY, deadline);
    }
}
