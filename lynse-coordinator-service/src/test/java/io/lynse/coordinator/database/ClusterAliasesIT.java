package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.backend.Backend;
import io.lynse.coordinator.metadata.LaggingAuthority;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.error.LynseError;
import io.lynse.metadata.Command;
import io.lynse.model.collection.AliasAction;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.Ids;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** One coordinator changes aliases. Requests go to a second coordinator, whose image is stale. */
class ClusterAliasesIT extends TwoGroupTestBase {

    private static final CollectionName LIVE = new CollectionName("db", "live");
    private static final CollectionName NEXT = new CollectionName("db", "next");

    private LaggingAuthority lagging;
    private GroupCalls calls;
    private Backend standby;

    @BeforeEach
    void startStandby() {
        add(Ids.range(0, 20), vectors(20));
        cluster.backend.catalog().openCollection(NEXT, UNSET_DIMENSION, false, deadline());
        lagging = new LaggingAuthority(cluster.authority, Duration.ofDays(1));
        calls = cluster.calls(lagging);
        standby = cluster.backend(lagging, calls);
    }

    @AfterEach
    void stopStandby() {
        calls.close();
        lagging.close();
    }

    @Test
    void aStaleCoordinatorSeesEveryAcknowledgedChange() {
        upgradeMembers();
        change(new AliasAction.Create("live", "docs"));
        assertThat(standby.catalog().resolve(LIVE)).isEqualTo(DOCS);
        change(new AliasAction.Create("live", "next"));
        assertThat(standby.catalog().resolve(LIVE)).isEqualTo(NEXT);
        change(new AliasAction.Delete("live"));
        assertThat(standby.catalog().resolve(LIVE)).isEqualTo(LIVE);
    }

    @Test
    void aStaleCoordinatorFollowsAnAliasThatReplacedACollection() {
        upgradeMembers();
        cluster.backend.catalog().dropCollection(NEXT, deadline());
        change(new AliasAction.Create("next", "docs"));
        CollectionName resolved = standby.catalog().resolve(NEXT);
        assertThat(
                        standby.reads()
                                .stats(resolved, false, ReadContext.defaults(), deadline())
                                .rows())
                .isEqualTo(20);
    }

    @Test
    void theStateMachineEnforcesTheRulesItself() {
        var create =
                new Command.ChangeAliases(
                        new AliasChange("db", List.of(new AliasAction.Create("live", "docs"))));
        assertThatError(() -> cluster.authority.propose(create, deadline()))
                .isInstanceOf(LynseError.Conflict.class);
        cluster.authority.propose(
                new Command.RaiseFormatLevel(FormatLevel.ROW_CHANGES.number()), deadline());
        cluster.authority.propose(create, deadline());
        for (Command rejected :
                List.of(
                        new Command.DropCollection(LIVE),
                        new Command.DeclareCollection(LIVE, UNSET_DIMENSION, null))) {
            assertThatError(() -> cluster.authority.propose(rejected, deadline()))
                    .isEqualTo(AliasChange.nameIsAlias(LIVE));
        }
        var partlyInvalid =
                new Command.ChangeAliases(
                        new AliasChange(
                                "db",
                                List.of(
                                        new AliasAction.Delete("live"),
                                        new AliasAction.Create("a", "missing"))));
        assertThatError(() -> cluster.authority.propose(partlyInvalid, deadline()))
                .isInstanceOf(LynseError.NotFound.class);
        assertThat(standby.catalog().listAliases("db")).isEqualTo(Map.of("live", "docs"));
    }

    @Test
    void anOutdatedMemberBlocksAliases() {
        cluster.b.reportFormatLevel(FormatLevel.CLUSTER_SETTINGS);
        awaitLevel(FakeCluster.SG1, FormatLevel.CLUSTER_SETTINGS);
        assertThatError(() -> change(new AliasAction.Create("live", "docs")))
                .isInstanceOf(LynseError.Unavailable.class);
        assertThat(standby.catalog().listAliases("db")).isEmpty();
    }

    private void change(AliasAction action) {
        cluster.backend.catalog().changeAliases(new AliasChange("db", List.of(action)), deadline());
    }
}
