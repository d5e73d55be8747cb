package io.lynse.coordinator.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.format.FormatPolicy.Verdict;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

class FormatPolicyTest {
    private static final ShardGroupImage FIRST = group("sg0", "a");
    private static final ShardGroupImage SECOND = group("sg1", "b");
    private static final int OLD = FormatLevel.VECTORS.number();
    private static final int CURRENT = FormatLevel.STREAMS.number();

    private static ShardGroupImage group(String name, String primary) {
        return new ShardGroupImage(
                new ShardGroupId(name),
                new MemberImage(primary, null),
                new Epoch(1),
                1,
                List.of(),
                Lsn.NONE);
    }

    private static Verdict decide(
            ShardGroupImage target, boolean confirmed, Map<String, Integer> levels) {
        return FormatPolicy.decide(
                FormatLevel.STREAMS,
                List.of(FIRST, SECOND),
                Set.of(target.id()),
                confirmed,
                uri -> Optional.ofNullable(levels.get(uri)));
    }

    @Test
    void theFirstEntryNeedsEveryMemberOfEveryGroup() {
        assertThat(decide(FIRST, false, Map.of("a", CURRENT, "b", CURRENT)))
                .isEqualTo(new Verdict.Supported());
        assertThat(decide(FIRST, false, Map.of("a", CURRENT)))
                .isEqualTo(new Verdict.Unreported(SECOND.id(), "b"));
        assertThat(decide(FIRST, false, Map.of("b", OLD)))
                .isEqualTo(new Verdict.Outdated(SECOND.id(), "b"));
    }

    @Test
    void onceConfirmedOnlyAnOldMemberOfATargetGroupBlocks() {
        assertThat(decide(SECOND, true, Map.of())).isEqualTo(new Verdict.Supported());
        assertThat(decide(FIRST, true, Map.of("b", OLD))).isEqualTo(new Verdict.Supported());
        assertThat(decide(SECOND, true, Map.of("b", OLD)))
                .isEqualTo(new Verdict.Outdated(SECOND.id(), "b"));
    }

    @Test
    void aReadIsRefusedOnlyIfEveryInSyncMemberIsKnownToBeOutdated() {
        assertThat(FormatPolicy.blocksReads(FormatLevel.STREAMS, FIRST, _ -> Optional.of(OLD)))
                .contains("a");
        assertThat(FormatPolicy.blocksReads(FormatLevel.STREAMS, FIRST, _ -> Optional.of(CURRENT)))
                .isEmpty();
        assertThat(FormatPolicy.blocksReads(FormatLevel.STREAMS, FIRST, _ -> Optional.empty()))
                .isEmpty();
    }
}
