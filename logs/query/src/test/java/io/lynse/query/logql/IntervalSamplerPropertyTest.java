package io.lynse.query.logql;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.api.QueryOutcome;
import io.lynse.query.logql.LogQl.Direction;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;

class IntervalSamplerPropertyTest {
    private int entriesRead;

    @Test
    void pagingKeepsTheSameEntriesAsOnePass() {
        long seed = Long.getLong("lynse.seed", 1);
        var random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            List<Long> times = random.longs(random.nextInt(200), 0, 100).sorted().boxed().toList();
            Direction direction = random.nextBoolean() ? Direction.FORWARD : Direction.BACKWARD;
            long interval = random.nextInt(10) == 0 ? Long.MAX_VALUE : random.nextInt(12);
            int limit = random.nextInt(1, 120);
            var expected = new ArrayList<Long>();
            for (long time : direction == Direction.FORWARD ? times : times.reversed()) {
                if (expected.size() < limit
                        && (expected.isEmpty() || Math.abs(time - expected.getLast()) >= interval))
                    expected.add(time);
            }
            assertThat(sample(times, 100, limit, direction, interval))
                    .as("seed %s, round %s", seed, round)
                    .isEqualTo(expected);
        }
    }

    @Test
    void mostEntriesOfADenseLogAreNotRead() {
        List<Long> times = LongStream.range(0, 10_000).boxed().toList();

        assertThat(sample(times, 10_000, 100, Direction.FORWARD, 2_000)).hasSize(5);
        assertThat(entriesRead).isLessThan(100);
    }

    private List<Long> sample(
            List<Long> times, long end, int limit, Direction direction, long interval) {
        IntervalSampler.Pages pages =
                (from, to, pageLimit, sink) -> {
                    (direction == Direction.FORWARD ? times : times.reversed())
                            .stream()
                                    .filter(time -> time >= from && time < to)
                                    .limit(pageLimit)
                                    .forEach(time -> sink.accept(read(time)));
                    return new QueryOutcome(
                            QueryOutcome.Type.EVENTS,
                            List.of(),
                            0,
                            0,
                            false,
                            1,
                            List.of(),
                            List.of(),
                            List.of());
                };
        var kept = new ArrayList<Long>();
        new IntervalSampler(0, end, limit, direction, interval)
                .run(pages, entry -> kept.add(entry.timeNanos()));
        return kept;
    }

    private LogEntry read(long time) {
        entriesRead++;
        var none = new TreeMap<String, String>();
        return new LogEntry(time, "", none, none, none, none);
    }
}
