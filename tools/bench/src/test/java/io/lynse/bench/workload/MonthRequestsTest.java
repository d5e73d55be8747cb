package io.lynse.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.bench.workload.MonthRequests.Request;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

class MonthRequestsTest {
    private static final int LINES = 20_000;
    private static final long END = 1_800_000_000;

    private final List<PodLogs.Burst> bursts = new ArrayList<>();
    private final MonthRequests requests = new MonthRequests(bursts, END);

    @BeforeEach
    void generate(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("app.log"), "Failed\nok\n".repeat(9));
        var logs = new PodLogs(List.of(file), LINES, MonthRequests.timeline(LINES, END), 1);
        for (int push = 0; push < LINES / PodLogs.PUSH_LINES; push++) logs.nextPush(bursts::add);
    }

    @Test
    void anEmptyAnswerIsWrongExceptForTheAbsentText() throws IOException {
        byte[] empty = "{\"data\":{\"result\":[]},\"bytes\":0}".getBytes(UTF_8);
        var accepted = new ArrayList<String>();
        for (Request first : requests.all()) {
            for (Request request : List.of(first, first.repeated())) {
                try {
                    requests.verify(request, empty);
                    accepted.add(request.name());
                } catch (WrongAnswerException expected) {
                    // The request is not among the accepted ones.
                }
            }
        }

        assertThat(accepted)
                .containsExactly(
                        "absent text in an application", "absent text in an application, repeated");
    }

    @Test
    void aLineMustHaveItsTimeAndItsTraceIdAndOccurOnce() throws IOException {
        Request request =
                requests.all().stream()
                        .filter(each -> each.name().equals("a trace id"))
                        .findFirst()
                        .orElseThrow();
        PodLogs.Burst burst =
                bursts.stream()
                        .filter(each -> request.route().contains(each.traceText()))
                        .findFirst()
                        .orElseThrow();
        String right = entry(burst.nanos() + 9, burst.traceText());

        requests.verify(request, streams(right));
        for (String wrong :
                List.of(
                        right + "," + right,
                        entry(burst.nanos() + 8, burst.traceText()),
                        entry(burst.nanos() + 9, "0"))) {
            assertThatThrownBy(() -> requests.verify(request, streams(wrong)))
                    .isInstanceOf(WrongAnswerException.class);
        }
    }

    private static String entry(long nanos, String traceId) {
        return "[\"" + nanos + "\",\"ok trace=" + traceId + "\"]";
    }

    private static byte[] streams(String entries) {
        return ("{\"data\":{\"result\":[{\"values\":[" + entries + "]}]}}").getBytes(UTF_8);
    }
}
