package io.lynse.coordinator.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

class ReplicationLagTest {

    private static final MemberImage B = new MemberImage("http://b:1", new NodeId("b"));
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final ReplicationLag lag = new ReplicationLag();

    @Test
    void lagIsUnknownUntilBothHaveReported() {
        lag.recordPrimary(new Lsn(5), 0);
        assertThat(lag.lagOf(B, 0)).isEmpty();
        lag.recordMember(B, new Lsn(5));
        assertThat(lag.lagOf(B, 9 * SECOND)).contains(new MemberLag(0, Duration.ZERO));
    }

    @Test
    void lagTimeStartsAtTheFirstMissingEntry() {
        lag.recordMember(B, new Lsn(5));
        lag.recordPrimary(new Lsn(5), 0);
        lag.recordPrimary(new Lsn(8), 10 * SECOND);
        lag.recordPrimary(new Lsn(8), 11 * SECOND);
        lag.recordPrimary(new Lsn(9), 12 * SECOND);
        assertThat(lag.lagOf(B, 13 * SECOND)).contains(new MemberLag(4, Duration.ofSeconds(3)));
        lag.recordMember(B, new Lsn(8));
        assertThat(lag.lagOf(B, 13 * SECOND)).contains(new MemberLag(1, Duration.ofSeconds(1)));
        lag.recordMember(B, new Lsn(12)); // the member's report is newer than the primary's
        assertThat(lag.lagOf(B, 13 * SECOND)).contains(new MemberLag(0, Duration.ZERO));
    }

    @Test
    void discardsSamplesBeyondTheNewPrimarysLog() {
        lag.recordMember(B, new Lsn(5));
        lag.recordPrimary(new Lsn(5), 0);
        lag.recordPrimary(new Lsn(7), SECOND);
        lag.recordPrimary(new Lsn(6), 5 * SECOND);
        assertThat(lag.lagOf(B, 6 * SECOND)).contains(new MemberLag(1, Duration.ofSeconds(1)));
    }

    @Test
    void lagTimeIsCappedByTheSampleLimit() {
        lag.recordMember(B, new Lsn(1));
        for (int second = 0; second < 5_000; second++) {
            lag.recordPrimary(new Lsn(2 + second), second * SECOND);
        }
        assertThat(lag.lagOf(B, 5_000 * SECOND).orElseThrow().entries()).isEqualTo(5_000);
        assertThat(lag.lagOf(B, 5_000 * SECOND).orElseThrow().time())
                .isBetween(Duration.ofSeconds(1_000), Duration.ofSeconds(1_100));
    }

    @Test
    void forgetsRemovedMembers() {
        lag.recordMember(B, new Lsn(1));
        lag.recordPrimary(new Lsn(2), 0);
        lag.retainMembers(List.of());
        assertThat(lag.lagOf(B, SECOND)).isEmpty();
    }
}
