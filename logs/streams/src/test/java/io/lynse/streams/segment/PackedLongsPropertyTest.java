package io.lynse.streams.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.codec.PackedLongs;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;

class PackedLongsPropertyTest {
    @Test
    void everyWidthIsRestoredScaledAndSearched() {
        var random = new Random(Long.getLong("lynse.seed", 1));
        for (int run = 0; run < 4 * (Long.SIZE + 1); run++) {
            int width = run / 4;
            long[] choices =
                    random.longs(6).map(n -> width == 0 ? 7 : n >>> (Long.SIZE - width)).toArray();
            long[] values =
                    random.ints(1 + random.nextInt(400), 0, 5).mapToLong(i -> choices[i]).toArray();
            if (run % 4 == 0) for (int i = 1; i < values.length; i++) values[i] += values[i - 1];
            var out = new ByteSink();
            PackedLongs.write(values, 0, values.length, out);
            out.writeLong(random.nextBoolean() ? 0 : random.nextLong());

            assertThat(
                            PackedLongs.readScaled(
                                    new ByteCursor(out.array(), 0), values.length, -5, 1000))
                    .isEqualTo(Arrays.stream(values).map(n -> 1000 * n - 5).toArray());
            for (int i = 0; i < values.length; i += 1 + random.nextInt(30))
                assertThat(PackedLongs.get(new ByteCursor(out.array(), 0), values.length, i))
                        .isEqualTo(values[i]);
            var reused = new int[values.length + 1];
            Arrays.fill(reused, -1);
            PackedLongs.readInts(new ByteCursor(out.array(), 0), values.length, -7, reused);
            assertThat(reused)
                    .startsWith(Arrays.stream(values).mapToInt(n -> (int) n - 7).toArray())
                    .endsWith(-1);
            for (long number : choices)
                assertThat(
                                PackedLongs.find(
                                                new ByteCursor(out.array(), 0),
                                                values.length,
                                                number)
                                        .stream()
                                        .toArray())
                        .isEqualTo(
                                IntStream.range(0, values.length)
                                        .filter(i -> values[i] == number)
                                        .toArray());
        }
    }
}
