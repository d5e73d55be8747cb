package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;

import io.lynse.query.source.EventSnapshot;
import io.lynse.query.source.StreamSummary;
import io.lynse.wire.v1.AppendEvents;
import io.lynse.wire.v1.ExpireBlocks;
import io.lynse.wire.v1.SealBlocks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Generates random entries, and computes their effect in the simplest possible way. */
final class StreamModel {
    private static final long HOUR = Duration.ofHours(1).toMillis();

    private static final class ModelBlock {
        final List<String> events = new ArrayList<>();
        long firstArrival;
        long lastArrival;
        long bytes;
        boolean sealed;
    }

    private final Random random;
    private final SortedMap<String, List<ModelBlock>> streams = new TreeMap<>();
    private long now = 100 * HOUR;
    private long sequence;

    StreamModel(Random random) {
        this.random = random;
    }

    /** Returns the next entry, which the model has already applied. */
    MessageLite next() {
        now += random.nextLong(2 * HOUR);
        if (random.nextInt(12) == 0) {
            long before = now - random.nextLong(40 * HOUR);
            streams.values()
                    .forEach(blocks -> blocks.removeIf(block -> block.lastArrival < before));
            streams.values().removeIf(List::isEmpty);
            return ExpireBlocks.newBuilder().setArrivedBeforeMillis(before).build();
        }
        if (random.nextInt(20) == 0) {
            long since = now - random.nextLong(30 * HOUR);
            streams.values()
                    .forEach(
                            blocks ->
                                    blocks.forEach(
                                            block -> block.sealed |= block.firstArrival <= since));
            return SealBlocks.newBuilder().setOpenSinceMillis(since).build();
        }
        long arrival = now - random.nextLong(3 * HOUR); // the coordinators' clocks differ
        long bytesMax = random.nextInt(6) == 0 ? 300 : 100_000;
        for (List<ModelBlock> blocks : streams.values()) {
            for (ModelBlock block : blocks)
                block.sealed |= arrival - block.firstArrival >= 24 * HOUR;
        }
        AppendEvents.Builder entry = TestStreams.entry(arrival, bytesMax);
        for (int batches = 1 + random.nextInt(3); batches > 0; batches--) {
            String stream = "s" + Math.min(random.nextInt(4), random.nextInt(4));
            List<String> lines =
                    IntStream.range(0, 1 + random.nextInt(12))
                            .mapToObj(
                                    _ ->
                                            "line "
                                                    + random.nextLong()
                                                    + "x".repeat(random.nextInt(60)))
                            .toList();
            entry.addStreams(TestStreams.batch(stream, lines));
            append(
                    streams.computeIfAbsent(stream, _ -> new ArrayList<>()),
                    lines,
                    arrival,
                    bytesMax);
        }
        return entry.build();
    }

    private void append(List<ModelBlock> blocks, List<String> lines, long arrival, long bytesMax) {
        if (blocks.isEmpty() || blocks.getLast().sealed) {
            blocks.add(new ModelBlock());
            blocks.getLast().firstArrival = arrival;
        }
        ModelBlock block = blocks.getLast();
        for (String line : lines) {
            block.events.add(++sequence + " " + line);
            block.bytes += line.length();
        }
        block.lastArrival = Math.max(block.lastArrival, arrival);
        block.sealed = block.bytes >= bytesMax;
    }

    long lastSequence() {
        return sequence;
    }

    void verify(TestStreams actual) {
        try (EventSnapshot snapshot = actual.dataset().snapshot()) {
            assertThat(snapshot.lastSequence()).isEqualTo(sequence);
            assertThat(snapshot.streams())
                    .extracting(StreamSummary::name)
                    .containsExactlyElementsOf(streams.keySet());
            for (StreamSummary summary : snapshot.streams()) {
                List<ModelBlock> blocks = Objects.requireNonNull(streams.get(summary.name()));
                List<String> events =
                        blocks.stream().flatMap(block -> block.events.stream()).toList();
                assertThat(TestStreams.events(snapshot, summary.name())).isEqualTo(events);
                assertThat(summary.events()).isEqualTo(events.size());
                assertThat(summary.blocks()).isEqualTo(blocks.size());
                assertThat(summary.rawBytes())
                        .isEqualTo(blocks.stream().mapToLong(block -> block.bytes).sum());
            }
        }
        assertThat(actual.replica().corruptCollections()).isEmpty();
    }
}
