package io.lynse.coordinator.placement;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.Set;

class MemberTimeoutsTest {

    private static final long TIMEOUT = MemberTimeouts.FAILED_AFTER.toNanos();

    @Test
    void eachMemberHasItsOwnTimeout() {
        var timeouts = MemberTimeouts.NONE.observe(Set.of("a"), 0).observe(Set.of("a", "b"), 10);

        assertThat(timeouts.expired(TIMEOUT - 1)).isEmpty();
        assertThat(timeouts.expired(TIMEOUT)).containsExactly("a");
        assertThat(timeouts.expired(TIMEOUT + 10)).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void oneResponseRestartsTheTimeout() {
        var timeouts =
                MemberTimeouts.NONE
                        .observe(Set.of("a"), 0)
                        .observe(Set.of(), 10)
                        .observe(Set.of("a"), 20);

        assertThat(timeouts.expired(TIMEOUT + 19)).isEmpty();
    }
}
