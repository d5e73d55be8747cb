package io.lynse.coordinator.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.routing.ReadBalancer.Route;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.ReadContext;
import io.lynse.model.request.ReadContext.Consistency;
import io.lynse.model.request.ReadContext.From;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/** Runs reads one after another on a virtual clock. */
class ReadBalancerTest {
    private static final long MILLI = 1_000_000;
    private static final MemberImage A = member("a");
    private static final MemberImage B = member("b");
    private static final MemberImage C = member("c");
    private static final ShardGroupImage GROUP =
            new ShardGroupImage(
                    new ShardGroupId("sg0"),
                    A,
                    new Epoch(1),
                    1,
                    List.of(
                            new ReplicaImage(B, ReplicaState.ACTIVE),
                            new ReplicaImage(C, ReplicaState.ACTIVE),
                            new ReplicaImage(member("stale"), ReplicaState.STALE)));

    private final FakeFailureReports reports = new FakeFailureReports();
    private final Map<MemberImage, Long> latencyMillis = new HashMap<>();
    private final Set<MemberImage> coldIndexes = new HashSet<>();
    private final ReadBalancer balancer = balancer(From.ANY);
    private long now;

    @Test
    void aSlowPrimaryServesUnderOnePercentAndReturnsWhenItRecovers() {
        measureReplicas();
        latencyMillis.put(A, 100L);
        assertThat(searchEach(3_000)).filteredOn(A::equals).hasSizeBetween(1, 10);
        latencyMillis.clear();
        assertThat(IntStream.range(3_000, 6_000).mapToObj(i -> read(search(i), context())))
                .filteredOn(A::equals)
                .hasSizeGreaterThan(500);
    }

    @Test
    void withoutALocalMemberOnlyApproximateSearchesPreferThePrimary() {
        assertThat(searchEach(100)).containsOnly(A);
        assertThat(IntStream.range(0, 100).mapToObj(_ -> read(ReadKind.search(10), context())))
                .containsOnly(A, B, C);
    }

    @Test
    void everyReadOfLocalDataStaysOnItsNode() {
        for (ReadKind kind :
                List.of(search(1), ReadKind.search(10), ReadKind.lookup(1), ReadKind.BULK))
            assertThat(choicesOfEqualNodes(kind)).containsExactly(A, B, C);
    }

    @Test
    void laterPagesFollowAFirstPageThatLeftTheLocalMemberForThePrimary() {
        var routing =
                new ReadRouting(
                        From.ANY, B.uri()::equals, (_, member, _) -> !coldIndexes.contains(member));
        var node = new ReadBalancer(routing, reports, () -> now);
        coldIndexes.add(B);
        Route first = Objects.requireNonNull(node.route(GROUP, search(7), context()));
        first.onServed(first.first());
        coldIndexes.clear();

        Route second = Objects.requireNonNull(node.route(GROUP, search(7), context().skipping(10)));

        assertThat(List.of(first.first(), second.first())).containsOnly(A);
    }

    @Test
    void laterPagesDoNotMoveToALocalMemberThatHasRejoined() {
        MemberImage local = member("stale");
        var routing = new ReadRouting(From.ANY, local.uri()::equals, (_, _, _) -> true);
        var node = new ReadBalancer(routing, reports, () -> now);
        Objects.requireNonNull(node.route(GROUP, search(7), context())).onServed(A);
        var rejoined =
                new ShardGroupImage(
                        GROUP.id(),
                        A,
                        GROUP.epoch(),
                        2,
                        List.of(new ReplicaImage(local, ReplicaState.ACTIVE)));

        Route second =
                Objects.requireNonNull(node.route(rejoined, search(7), context().skipping(10)));

        assertThat(second.first()).isEqualTo(A);
    }

    @Test
    void oneExpensiveSearchDoesNotMoveOtherSearches() {
        measureReplicas();
        List<MemberImage> before = searchEach(100);
        latencyMillis.put(before.getFirst(), 500L);
        read(search(0), context());
        latencyMillis.clear();
        assertThat(searchEach(100)).isEqualTo(before).containsOnly(A);
    }

    @Test
    void laterPagesFollowAFirstPageThatHadToMove() {
        MemberImage owner = read(search(7), context());
        coldIndexes.add(owner);
        MemberImage moved = read(search(7), context());
        coldIndexes.clear();
        assertThat(moved).isNotEqualTo(owner);
        for (int page = 1; page < 5; page++) {
            now += 50_000 * MILLI;
            assertThat(read(search(7), context().skipping(10L * page))).isEqualTo(moved);
        }
        now += 61_000 * MILLI;
        assertThat(read(search(7), context())).isEqualTo(owner);
    }

    @Test
    void aRequestStaysOnTheMemberOfItsSearch() {
        measureReplicas();
        ReadContext request = context();
        MemberImage first = read(search(7), request);
        latencyMillis.put(first, 100L);
        for (int step = 0; step < 10; step++) {
            assertThat(read(ReadKind.BULK, request)).isEqualTo(first);
            assertThat(route(search(7), request).hedge()).isNull();
            assertThat(read(search(7), request)).isEqualTo(first);
        }
    }

    @Test
    void aColdIndexMattersOnlyForApproximateSearches() {
        coldIndexes.addAll(List.of(A, B, C));
        reports.unresponsive().add(C.uri());
        assertThat(searchEach(100)).containsOnly(A);
        assertThat(IntStream.range(0, 100).mapToObj(_ -> read(ReadKind.lookup(1), context())))
                .containsOnly(A, B);
    }

    @Test
    void theHedgeDelayFollowsTheFastestMember() {
        assertThat(route(search(1), context()).hedgeDelayNanos()).isZero();
        latencyMillis.putAll(Map.of(A, 40L, B, 50L, C, 90L));
        searchEach(100);
        assertThat(route(search(1), context()).hedgeDelayNanos()).isEqualTo(200 * MILLI);
        coldIndexes.add(A);
        assertThat(route(search(1), context()).hedgeDelayNanos()).isEqualTo(80 * MILLI);
        assertThat(route(ReadKind.search(10_000), context()).hedge()).isNull();
    }

    @Test
    void theRequestOverridesTheSetting() {
        ReadBalancer primaries = balancer(From.PRIMARY);
        assertThat(primaries.route(GROUP, search(1), context())).isNull();
        assertThat(
                        primaries.route(
                                GROUP, search(1), new ReadContext(Consistency.DEFAULT, From.ANY)))
                .isNotNull();
        assertThat(balancer.route(GROUP, search(1), ReadContext.defaults())).isNull();
        assertThat(balancer.route(GROUP, search(1), new ReadContext(Consistency.STRONG, From.ANY)))
                .isNull();
    }

    @Test
    void readsOfTheObjectStoreStayOnABusyAndSlowPrimaryWithoutAHedge() {
        reports.unresponsive().add(A.uri());
        for (int i = 0; i < 100; i++) read(ReadKind.REMOTE_EVENTS, context());
        reports.unresponsive().clear();
        latencyMillis.put(A, 500L);
        for (int i = 0; i < 100; i++) {
            Route route = route(ReadKind.REMOTE_EVENTS, context());
            route.begin(A);
            assertThat(route.hedge()).isNull();
            assertThat(read(ReadKind.REMOTE_EVENTS, context())).isEqualTo(A);
        }
    }

    @Test
    void allCoordinatorsReadTheObjectStoreThroughTheSameMember() {
        assertThat(choicesOfEqualNodes(ReadKind.EVENTS)).containsExactly(A, B, C);
        assertThat(choicesOfEqualNodes(ReadKind.REMOTE_EVENTS)).containsOnly(A);

        reports.unresponsive().add(A.uri());
        assertThat(Set.copyOf(choicesOfEqualNodes(ReadKind.REMOTE_EVENTS)))
                .hasSize(1)
                .doesNotContain(A);
    }

    @Test
    void aQueryStaysOnAReplicaOnlyIfThatReplicaHasReadTheObjectStoreForIt() {
        ReadContext query = context();
        route(ReadKind.EVENTS, query).onServed(B);
        assertThat(read(ReadKind.REMOTE_EVENTS, query)).isEqualTo(A);

        route(ReadKind.REMOTE_EVENTS, query).onServed(C); // as after a failure of the primary
        assertThat(read(ReadKind.REMOTE_EVENTS, query)).isEqualTo(C);
        assertThat(read(ReadKind.REMOTE_EVENTS, context())).isEqualTo(A);
    }

    private List<MemberImage> choicesOfEqualNodes(ReadKind kind) {
        return GROUP.activeMembers().stream()
                .map(local -> new ReadRouting(From.ANY, local.uri()::equals, (_, _, _) -> true))
                .map(routing -> new ReadBalancer(routing, reports, () -> now))
                .map(each -> Objects.requireNonNull(each.route(GROUP, kind, context())).first())
                .toList();
    }

    /** Sends searches to the replicas, as hedges and overload do. */
    private void measureReplicas() {
        coldIndexes.add(A);
        for (int i = 1; i <= 100; i++) read(search(-i), context());
        coldIndexes.clear();
    }

    private List<MemberImage> searchEach(int vectors) {
        return IntStream.range(0, vectors).mapToObj(i -> read(search(i), context())).toList();
    }

    private MemberImage read(ReadKind kind, ReadContext context) {
        Route route = route(kind, context);
        try (var call = route.begin(route.first())) {
            now += latencyMillis.getOrDefault(route.first(), 1L) * MILLI;
            call.recordSuccess();
        }
        route.onServed(route.first());
        return route.first();
    }

    private Route route(ReadKind kind, ReadContext context) {
        return Objects.requireNonNull(balancer.route(GROUP, kind, context));
    }

    private ReadBalancer balancer(From byDefault) {
        return new ReadBalancer(
                new ReadRouting(
                        byDefault,
                        _ -> false,
                        (_, member, index) -> index == null || !coldIndexes.contains(member)),
                reports,
                () -> now);
    }

    private static ReadKind search(int vector) {
        return ReadKind.search(10).approximatedFor(new CollectionId(1), new float[] {vector, 1});
    }

    private static ReadContext context() {
        return new ReadContext(Consistency.DEFAULT, From.UNSPECIFIED);
    }

    private static MemberImage member(String name) {
        return new MemberImage("http://" + name + ":1", new NodeId(name));
    }
}
