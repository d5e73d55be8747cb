package io.lynse.bench.workload;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An endless supply of Loki pushes. It repeats encoded pushes with the current time, so that a
 * server takes no line for a retry. Thread-safe.
 */
final class LivePushes {
    private static final long PLACEHOLDER_MICROS = 1_000_000_000_000_000L;

    /** A line cannot contain this text, because its quotes are escaped. */
    private static final Pattern BEFORE_TIME =
            Pattern.compile("\\[\"(?=" + PLACEHOLDER_MICROS + "\\d{3}\",\")");

    private final PodLogs logs;
    private final List<ByteBuffer> bodies;
    private final List<int[]> timeOffsets = new ArrayList<>();
    private final AtomicLong lastMicros = new AtomicLong();

    LivePushes(WorkloadRun run, List<Path> files, int count, long seed) throws IOException {
        var timeline =
                new PodLogs.Timeline(
                        line -> 1_000 * PLACEHOLDER_MICROS + line % PodLogs.PUSH_LINES,
                        Long.MIN_VALUE);
        logs = new PodLogs(files, count * PodLogs.PUSH_LINES, timeline, seed);
        bodies = run.store(Stream.generate(this::generate).limit(count));
    }

    int count() {
        return bodies.size();
    }

    /** Returns the first round of queries. Their expected answers ignore the repetitions. */
    List<PodLogs.LogQuery> queries() {
        return logs.queries(0);
    }

    /** Returns the bodies for one thread. Each body is valid until the next one is requested. */
    IntFunction<ByteBuffer> newSource() {
        int bytesMax = bodies.stream().mapToInt(ByteBuffer::remaining).max().orElseThrow();
        ByteBuffer copy = ByteBuffer.allocateDirect(bytesMax);
        return push -> {
            long now = 1_000 * System.currentTimeMillis();
            long micros = lastMicros.updateAndGet(last -> Math.max(last + 1, now));
            byte[] digits = Long.toString(micros).getBytes(StandardCharsets.US_ASCII);
            copy.clear().put(bodies.get(push).duplicate()).flip();
            for (int offset : timeOffsets.get(push)) copy.put(offset, digits);
            return copy;
        };
    }

    private byte[] generate() {
        byte[] body = logs.nextPush(_ -> {});
        timeOffsets.add(
                BEFORE_TIME
                        .matcher(new String(body, StandardCharsets.ISO_8859_1))
                        .results()
                        .mapToInt(MatchResult::end)
                        .toArray());
        return body;
    }
}
