package io.lynse.http.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.backend.InMemoryDatabases;
import io.lynse.embeddings.TextVectors;
import io.lynse.http.limit.Limits;
import io.lynse.http.meter.RequestActivity;
import io.lynse.http.routetable.Route;
import io.lynse.http.routetable.Trait;
import io.lynse.model.text.Embedder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

class FastPathRoutesTest {

    @Test
    void everyFastPathCountsAndIsServedByAnyCoordinator() {
        var context = new RouteContext(new Limits(0, 0), Duration.ofMinutes(1), false);
        var activity = new RequestActivity(new SimpleMeterRegistry());

        var backend = new InMemoryDatabases(false).backend();
        List<Route> routes =
                new Routes()
                        .fastPathServlets(
                                context,
                                backend,
                                activity,
                                new TextVectors(Embedder.OFF, backend.catalog()))
                        .routes();

        assertThat(routes)
                .isNotEmpty()
                .allSatisfy(route ->
                        assertThat(route.traits())
                                .containsAnyOf(Trait.COUNTS_AS_WRITE, Trait.COUNTS_AS_SEARCH)
                                .doesNotContain(Trait.LEADER_ONLY, Trait.EVERY_NODE));
    }
}
