package io.lynse.shard.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.time.Duration;

class OwnerSettingsTest {

    /**
     * Ratis uses one setting for two things: how long a leader that stepped down waits before it
     * requests votes, although it may have the longest log, and the process pause after which a
     * leader steps down.
     */
    @Test
    void stepDownWaitIsBetweenMinAndMaxElectionTimeout() {
        var properties = OwnerSettings.DEFAULT.properties(Path.of("metadata"));
        assertThat(RaftServerConfigKeys.LeaderElection.leaderStepDownWaitTime(properties))
                .isGreaterThan(RaftServerConfigKeys.Rpc.timeoutMin(properties))
                .isLessThan(RaftServerConfigKeys.Rpc.timeoutMax(properties));
    }

    @Test
    void rejectsInvalidSettings() {
        assertThatThrownBy(() -> new OwnerSettings(Duration.ofMillis(9), 1))
                .hasMessageContaining("10 ms");
        assertThatThrownBy(() -> new OwnerSettings(Duration.ofSeconds(1), 0))
                .hasMessageContaining("at least one entry");
    }
}
