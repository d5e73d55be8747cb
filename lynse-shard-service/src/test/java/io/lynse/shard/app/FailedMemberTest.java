package io.lynse.shard.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class FailedMemberTest {

    private static final Duration DAY = Duration.ofDays(1);

    @Test
    void theProcessEndsSomeSecondsAfterItsMember() {
        var watched = new FailedMember();
        assertThat(watched.isOver(null, DAY)).isFalse();
        assertThat(watched.isOver("fsync failed", DAY)).as("/readyz stays readable during the grace period").isFalse();
        assertThat(watched.isOver("fsync failed", DAY.plus(FailedMember.NOTICE).minusNanos(1))).isFalse();
        assertThat(watched.isOver("fsync failed", DAY.plus(FailedMember.NOTICE))).isTrue();
    }

    @Test
    void aDiskThatFailsWithEachStartDoesNotHaveItStartedAllTheTime() {
        var watched = new FailedMember();
        assertThat(watched.isOver("fsync failed", Duration.ofSeconds(2))).isFalse();
        assertThat(watched.isOver("fsync failed", FailedMember.UPTIME_MIN.minusNanos(1))).isFalse();
        assertThat(watched.isOver("fsync failed", FailedMember.UPTIME_MIN)).isTrue();
    }
}
