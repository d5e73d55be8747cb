package io.lynse.shard.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.wire.v1.Departure;
import io.lynse.wire.v1.Owner;
import io.lynse.wire.v1.OwnerReport;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

class ShutdownOrderTest {

    /**
     * The states of owners a and c as seen by b, whether b may stop, and its possible successors.
     */
    static final List<Arguments> CASES =
            List.of(
                    arguments("all others stay", "follows", "leads", true, "ac"),
                    arguments(
                            "an owner with a lower id is waiting too",
                            "waits",
                            "leads",
                            false,
                            "ac"),
                    arguments("an owner with a higher id is waiting", "leads", "waits", true, "ac"),
                    arguments("another owner is stopping", "leads", "goes", false, "a"),
                    arguments("another owner is unresponsive", "", "leads", false, "c"),
                    arguments(
                            "another owner has just started and has no leader",
                            "elects",
                            "leads",
                            false,
                            "c"),
                    arguments("Raft has stopped on another owner", "closed", "leads", false, "c"));

    @ParameterizedTest(name = "{0}")
    @FieldSource("CASES")
    void ownerMayStopOnlyIfOthersCanContinue(
            String description, String a, String c, boolean mayStop, String successors) {
        Map<Owner, Optional<OwnerReport>> reports = reports(a, c);
        assertThat(
                        ShutdownOrder.mayStop(
                                OwnerReport.newBuilder()
                                        .setNodeId("b")
                                        .setDeparture(Departure.WAITS)
                                        .build(),
                                reports))
                .as(description)
                .isEqualTo(mayStop);
    }

    @ParameterizedTest(name = "{0}")
    @FieldSource("CASES")
    void successorsAreAvailableAndNotStopping(
            String description, String a, String c, boolean mayStop, String successors) {
        assertThat(
                        ShutdownOrder.successors(reports(a, c)).stream()
                                .map(Owner::getNodeId)
                                .collect(Collectors.joining()))
                .as(description)
                .isEqualTo(successors);
    }

    private static Map<Owner, Optional<OwnerReport>> reports(String a, String c) {
        Map<Owner, Optional<OwnerReport>> reports = new LinkedHashMap<>();
        reports.put(Owner.newBuilder().setNodeId("a").build(), reportOf("a", a));
        reports.put(Owner.newBuilder().setNodeId("c").build(), reportOf("c", c));
        return reports;
    }

    private static Optional<OwnerReport> reportOf(String node, String state) {
        if (state.isEmpty()) return Optional.empty();
        var report = OwnerReport.newBuilder().setNodeId(node).setClosed(state.equals("closed"));
        if (!state.equals("elects")) report.setLeader(Owner.getDefaultInstance());
        if (state.equals("waits")) report.setDeparture(Departure.WAITS);
        if (state.equals("goes")) report.setDeparture(Departure.GOES);
        return Optional.of(report.build());
    }
}
