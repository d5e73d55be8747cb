package io.lynse.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.backend.saved.SavedObjects;
import io.lynse.config.settings.AlertSettings;
import io.lynse.maintenance.retention.AgreedTime;
import io.lynse.model.request.Deadline;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Counts the reads of the store. Every fifth tick is a refresh. */
class AlertLoopTest {
    private final InMemoryObjects objects = new InMemoryObjects();
    private final AlertStore store = new AlertStore(new SavedObjects(objects));
    private AlertLoop.Role role = AlertLoop.Role.STANDBY;
    private boolean idle = true;

    @SuppressWarnings("NullAway") // no rule runs, so the loop needs no queries
    private final AlertLoop loop =
            new AlertLoop(
                    store,
                    null,
                    (_, _) -> List.of(),
                    new AlertLoop.RoleSource() {
                        @Override
                        public AlertLoop.Role role() {
                            return role;
                        }

                        @Override
                        public boolean isStoreIdle() {
                            return idle;
                        }
                    },
                    () -> new AgreedTime(0, false),
                    new AlertSettings(null, null, null, null),
                    new SimpleMeterRegistry());

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "STANDBY"})
    void idleStoreWithoutRulesIsReadOnlyUntilARefreshSucceeds(AlertLoop.Role current) {
        role = current;
        objects.rejectsReads = true;
        assertThat(readsInFiveTicks()).isPositive();
        objects.rejectsReads = false;
        assertThat(readsInFiveTicks()).isPositive();

        assertThat(readsInFiveTicks()).isZero();

        idle = false;
        assertThat(readsInFiveTicks()).isPositive();
    }

    @Test
    void standbyKeepsReadingWhileTheLeaderReportsAProblem() {
        store.publish(new AlertHealth(1, Map.of()), Deadline.after(Duration.ofHours(1)));

        assertThat(readsInFiveTicks()).isPositive();
        assertThat(readsInFiveTicks()).isPositive();
    }

    private int readsInFiveTicks() {
        int before = objects.reads;
        for (int tick = 0; tick < 5; tick++) loop.tick();
        return objects.reads - before;
    }
}
