package io.lynse.maintenance.retention;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.Stream;

class AgreedTimeTest {

    /** The clocks are in seconds, and the first is the node's own. The survey is a second old. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a single clock,               1600,           1601, false",
        "a slight difference,          1001 1000 1000, 1002, false",
        "the own clock is ahead,       1600 1000 1000, 1001, false",
        "it is half a minute ahead,    1030 1000 1000, 1001, false",
        "the own clock is behind,      400 1000 1000,  1001, false",
        "another clock is wrong,       1000 1600 1000, 1001, false",
        "the earlier of two is safer,  1030 1000,      1001, false",
        "two clocks have no majority,  1000 1600,      1601, true",
    })
    void followsTheMajority(String when, String clocks, long expected, boolean disputed) {
        List<SettingsReport> reports =
                Stream.of(clocks.split(" "))
                        .map(clock ->
                                new SettingsReport(
                                        clock, null, null, Long.parseLong(clock) * 1000, null))
                        .toList();
        var survey = new SettingsSurvey(List.of(), reports, SettingsSurvey.NodeRegistry.PERMANENT);

        assertThat(AgreedTime.of(survey, reports.getFirst().clockMillis() + 1000, 1000))
                .isEqualTo(new AgreedTime(expected * 1000, disputed));
    }
}
