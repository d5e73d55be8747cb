package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.query.api.LogQuery;
import io.lynse.query.source.EventView;
import io.lynse.streams.segment.TimeGaps;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Each remote block has the events of one hour, and a few with wrong timestamps. */
class WrongTimestampsIT {
    private static final long HOUR = Duration.ofHours(1).toNanos();
    private static final long START = 490_000 * HOUR;

    @TempDir Path temporary;
    private RemoteStream stream;
    private final List<Long> times = new ArrayList<>();

    @BeforeEach
    void uploadBlocks() {
        stream = new RemoteStream(temporary);
        var random = new Random(1);
        for (int block = 0; block < 6; block++) {
            long start = START + block * HOUR;
            var own = new ArrayList<>(List.of(0L, -1L - block, start + 9 * 8760 * HOUR));
            random.longs(5, -START, 2 * START).forEach(own::add);
            random.longs(30, start, start + HOUR).forEach(own::add);
            stream.appendBlock(1, Collections.nCopies(own.size(), "line"), own.iterator()::next);
            times.addAll(own);
        }
        stream.upload();
    }

    @AfterEach
    void stop() {
        stream.close();
    }

    private void assertExact(long from, long to) {
        assertThat(stream.run(new LogQuery("from main", from, to, false), Duration.ofMinutes(1)))
                .hasSize((int) times.stream().filter(time -> time >= from && time < to).count());
    }

    @Test
    void aQueryOfOneHourReadsOneBlockAfterARestartAndNoEventIsHidden() {
        stream.restart(RemoteStream.CACHE_BYTES);

        assertExact(START + 2 * HOUR, START + 3 * HOUR);
        assertThat(stream.store.gets).as("one index and one segment").hasSize(2);

        for (long time : times) {
            assertExact(time, time + 1);
            assertExact(time - HOUR, time + 1);
            assertExact(time, time + HOUR);
        }
    }

    @Test
    void gapsDoNotChangeTheMeaningOfAKeyForGarbageCollection() {
        String plain =
                BucketLayout.rewrittenSegment(
                        "a-b", new ShardGroupId("sg0"), new Epoch(1), 5, 7, new Lsn(9));
        try (EventView view = stream.node.dataset().view()) {
            String key = TimeGaps.addTo(plain, view.chunks("main", 0, Long.MAX_VALUE, 0));

            assertThat(key).isNotEqualTo(plain);
            assertThat(BucketLayout.parse(key)).isPresent().isEqualTo(BucketLayout.parse(plain));
        }
    }
}
