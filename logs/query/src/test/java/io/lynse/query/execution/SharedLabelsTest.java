package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.LogEvent;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;
import io.lynse.query.logql.LogEntry;
import io.lynse.query.logql.LogQl;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

class SharedLabelsTest {
    private static final String LONG_NAME = "a \"b\\\", c=\"é\n".repeat(20);

    private final TwoShards shards = new TwoShards();
    private final AtomicLong responseBytes = new AtomicLong();

    SharedLabelsTest() {
        shards.a.append(
                "web",
                IntStream.range(0, 300)
                        .mapToObj(n ->
                                event(
                                        n + 1,
                                        (n % 3 == 0 ? "ERROR" : "ok") + " n=" + n % 7 + " pod=x",
                                        "pod",
                                        LONG_NAME + n % 2,
                                        "zone",
                                        "z" + n % 5,
                                        "_labels",
                                        "pod",
                                        "_metadata",
                                        "zone"))
                        .toList());
        shards.a.append("web", List.of(event(400, "not pushed", "host", "h1", "labels", "own")));
    }

    private static LogEvent event(long second, String line, Object... fields) {
        byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
        return InMemoryShard.event(second, fields).setRaw(bytes, 0, bytes.length);
    }

    @AfterEach
    void close() {
        shards.close();
    }

    private List<LogEntry> entries(String query, boolean sharesLabels) {
        QueryShard shard =
                new QueryShard() {
                    @Override
                    public String name() {
                        return "a";
                    }

                    @Override
                    public byte[] execute(byte[] request, Deadline deadline) {
                        byte[] response = shards.executor.execute(request, shards.a, deadline);
                        responseBytes.addAndGet(response.length);
                        return response;
                    }
                };
        var entries = new ArrayList<LogEntry>();
        new LogQl(
                        new DistributedQueries(() -> List.of(shard), 64 << 20),
                        List::of,
                        () -> sharesLabels)
                .entries(
                        query,
                        0,
                        Long.MAX_VALUE,
                        1_000,
                        LogQl.Direction.BACKWARD,
                        entries::add,
                        Deadline.after(Duration.ofMinutes(1)));
        return entries;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "| logfmt",
                "| drop zone=`z1`",
                "| keep zone",
                "| logfmt | label_format pod=n, zone=``",
                "| regexp `(?P<zone>ERROR)`"
            })
    void bothFormsGiveTheSameEntries(String pipeline) {
        String query = "{index=`web`} " + pipeline;

        assertThat(entries(query, true)).hasSize(301).isEqualTo(entries(query, false));
    }

    @Test
    void aPageCarriesEachLabelSetOnce() {
        List<LogEntry> entries = entries("{pod=~`(?s).+`}", true);

        assertThat(entries).hasSize(300);
        assertThat(responseBytes.get()).isLessThan(300L * LONG_NAME.length() / 2);
        assertThat(entries.get(30).stream()).isSameAs(entries.getFirst().stream());
    }
}
