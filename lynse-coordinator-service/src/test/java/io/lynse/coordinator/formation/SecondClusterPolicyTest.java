package io.lynse.coordinator.formation;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class SecondClusterPolicyTest {

    /** A new cluster starts finalized. */
    private static final ClusterImage EMPTY =
            ClusterImage.initial(
                            "two", 16, 2, 3, List.of("a:9400"), List.of(FakeSeed.host("a").image()))
                    .withFormatLevel(FormatLevel.CURRENT.number());

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "no data,               false, false, false, LEAVE",
        "a database,            true,  false, false, KEEP",
        "log events,            false, false, true,  KEEP",
        "a silent group,        false, false,      , UNDECIDED",
        "events beside silence, false, true,       , KEEP"
    })
    void leavesOnlyAClusterThatIsKnownToBeEmpty(
            String when,
            boolean database,
            boolean first,
            @Nullable Boolean second,
            SecondClusterPolicy.Verdict expected) {
        List<String> members =
                EMPTY.groups().values().stream().map(group -> group.primary().uri()).toList();
        var hasData = new HashMap<>(Map.of(members.getFirst(), first));
        if (second != null) hasData.put(members.getLast(), second);
        ClusterImage image =
                database ? EMPTY.apply(new MetadataRecord.DatabaseCreated("db")) : EMPTY;

        assertThat(SecondClusterPolicy.decide(image, hasData)).isEqualTo(expected);
    }

    @Test
    void onlyAnotherClusterWithAQuorumIsAConflict() {
        assertThat(otherCluster(FakeSeed.host("a").polledByQuorum("one", "b"))).contains("one");
        assertThat(otherCluster(FakeSeed.host("a").polledBy("one"))).isEmpty();
        assertThat(otherCluster(FakeSeed.host("a").polledByQuorum("two", "a"))).isEmpty();
    }

    private static Optional<String> otherCluster(FakeSeed self) {
        return SecondClusterPolicy.otherCluster(EMPTY, self.in("two").report());
    }
}
