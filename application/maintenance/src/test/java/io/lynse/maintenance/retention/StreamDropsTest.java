package io.lynse.maintenance.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.error.ReasonCode;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

class StreamDropsTest {
    private static final LynseError DOWN =
            new LynseError.Unavailable("down", Duration.ofSeconds(1));

    private record UnreadableShard(String name) implements QueryShard {
        @Override
        public byte[] execute(byte[] request, Deadline deadline) {
            throw new LynseException(DOWN);
        }
    }

    private static final class FakeGroups implements StreamDrops.Target {
        final Set<String> dropped = ConcurrentHashMap.newKeySet();
        String down = "";
        boolean outdated;
        boolean grows;

        @Override
        public List<QueryShard> shards() {
            return grows && dropped.isEmpty()
                    ? List.of(new UnreadableShard("g0"))
                    : List.of(new UnreadableShard("g0"), new UnreadableShard("g1"));
        }

        @Override
        public void requireDropSupport(Deadline deadline) {
            if (outdated) throw new LynseException(DOWN);
        }

        @Override
        public void drop(QueryShard shard, String stream, Deadline deadline) {
            if (shard.name().equals(down)) throw new LynseException(DOWN);
            dropped.add(shard.name());
        }
    }

    private final FakeGroups groups = new FakeGroups();
    private final StreamDrops drops = new StreamDrops(groups);
    private final Deadline deadline = Deadline.after(Duration.ofMinutes(1));

    @Test
    void aPartialDropNamesTheGroupAndCanBeRepeated() {
        groups.down = "g0";
        assertThatExceptionOfType(LynseException.class)
                .isThrownBy(() -> drops.drop("app", deadline))
                .withMessageContaining("g0")
                .withMessageNotContaining("g1")
                .matches(failed -> failed.error().code() == ReasonCode.INCOMPLETE_DELETION);
        assertThat(groups.dropped).containsExactly("g1");

        groups.down = "";
        drops.drop("app", deadline);
        assertThat(groups.dropped).containsExactlyInAnyOrder("g0", "g1");
    }

    @Test
    void aGroupThatTheCoordinatorDiscoversDuringTheDropIsIncluded() {
        groups.grows = true;
        drops.drop("app", deadline);
        assertThat(groups.dropped).containsExactlyInAnyOrder("g0", "g1");
    }

    @Test
    void noGroupDropsTheStreamWhileAMemberIsOutdated() {
        groups.outdated = true;
        assertThatExceptionOfType(LynseException.class)
                .isThrownBy(() -> drops.drop("app", deadline));
        assertThat(groups.dropped).isEmpty();
    }

    @Test
    void aStreamIsNotReportedMissingWhileGroupsCannotBeRead() {
        assertThat(drops.measure("app", deadline).unavailableGroups()).containsExactly("g0", "g1");
    }
}
