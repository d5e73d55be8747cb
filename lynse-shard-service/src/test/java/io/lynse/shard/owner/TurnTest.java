package io.lynse.shard.owner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.wire.v1.Departure;
import io.lynse.wire.v1.Owner;
import io.lynse.wire.v1.OwnerReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

class TurnTest {

    /** The states of owners a and c as seen by b, whether b may stop, and its possible successors. */
    static final List<Arguments> ANSWERS = List.of(
            arguments("all others stay", "follows", "leads", true, "ac"),
            arguments("an owner with a lower id is waiting too", "waits", "leads", false, "ac"),
            arguments("an owner with a higher id is waiting", "leads", "waits", true, "ac"),
            arguments("another owner is stopping", "leads", "goes", false, "a"),
            arguments("another owner is unresponsive", "", "leads", false, "c"),
            arguments("another owner has just started and has no leader", "elects", "leads", false, "c"),
            arguments("Raft has stopped on another owner", "closed", "leads", false, "c"));

    @ParameterizedTest(name = "{0}")
    @FieldSource("CASES")
    void anOwnerLeavesWhenTheOthersGoOnWithoutIt(String why, String a, String c, boolean goes, String heirs) {
        Map<Owner, Optional<OwnerReport>> answers = answers(a, c);
        assertThat(Turn.hasCome(OwnerReport.newBuilder().setNodeId("b").setDeparture(Departure.WAITS).build(), answers)).as(why).isEqualTo(goes);
    }

    @ParameterizedTest(name = "{0}")
    @FieldSource("CASES")
    void whoIsThereAndDoesNotGoCouldLead(String why, String a, String c, boolean goes, String heirs) {
        assertThat(Turn.heirs(answers(a, c)).stream().map(Owner::getNodeId).collect(Collectors.joining())).as(why).isEqualTo(heirs);
    }

    private static Map<Owner, Optional<OwnerReport>> answers(String a, String c) {
        Map<Owner, Optional<OwnerReport>> answers = new LinkedHashMap<>();
        answers.put(Owner.newBuilder().setNodeId("a").build(), answer("a", a));
        answers.put(Owner.newBuilder().setNodeId("c").build(), answer("c", c));
        return answers;
    }

    private static Optional<OwnerReport> answer(String node, String state) {
        if (state.isEmpty()) return Optional.empty();
        var report = OwnerReport.newBuilder().setNodeId(node).setClosed(state.equals("closed"));
        if (!state.equals("elects")) report.setLeader(Owner.getDefaultInstance());
        if (state.equals("waits")) report.setDeparture(Departure.WAITS);
        if (state.equals("goes")) report.setDeparture(Departure.GOES);
        return Optional.of(report.build());
    }
}
