package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import io.lynse.events.model.EventId;
import io.lynse.query.source.EventView;
import io.lynse.query.source.StreamSummary;
import io.lynse.streams.segment.EventHash;
import io.lynse.wire.RetentionWire;
import io.lynse.wire.v1.AppendEvents;
import io.lynse.wire.v1.ApplyRetention;
import io.lynse.wire.v1.DeleteEvents;
import io.lynse.wire.v1.ExpireBlocks;
import io.lynse.wire.v1.SealBlocks;
import io.lynse.wire.v1.StreamBatch;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
        long firstSequence;
        long firstArrival;
        long lastArrival;
        long bytes;
        boolean sealed;
    }

    private final Random random;
    private final SortedMap<String, List<ModelBlock>> streams = new TreeMap<>();

    /** The arrival second of each id, oldest first. */
    private final LinkedHashMap<String, Long> ids = new LinkedHashMap<>();

    /** How often each stream was dropped. */
    private final Map<String, Integer> drops = new HashMap<>();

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
            while (!ids.isEmpty() && 1000 * ids.firstEntry().getValue() < before)
                ids.pollFirstEntry();
            return ExpireBlocks.newBuilder().setArrivedBeforeMillis(before).build();
        }
        if (random.nextInt(25) == 0) return drop("s" + random.nextInt(4));
        if (random.nextInt(15) == 0) return applyRetention();
        if (random.nextInt(7) == 0 && !streams.isEmpty()) return delete();
        if (random.nextInt(20) == 0) {
            long since = now - random.nextLong(30 * HOUR);
            streams.values()
                    .forEach(blocks ->
                            blocks.forEach(block -> block.sealed |= block.firstArrival <= since));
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
                            .mapToObj(_ ->
                                    "line " + random.nextLong() + "x".repeat(random.nextInt(60)))
                            .toList();
            var batch = TestStreams.batch(stream, lines).toBuilder();
            List<String> stored = random.nextInt(3) == 0 ? addIds(batch, lines, arrival) : lines;
            entry.addStreams(batch);
            if (!stored.isEmpty())
                append(
                        streams.computeIfAbsent(stream, _ -> new ArrayList<>()),
                        stored,
                        arrival,
                        bytesMax);
        }
        return entry.build();
    }

    /** Deletes at least one event of a stream, and sometimes all events of a block. */
    private MessageLite delete() {
        String stream = List.copyOf(streams.keySet()).get(random.nextInt(streams.size()));
        List<ModelBlock> blocks = Objects.requireNonNull(streams.get(stream));
        var entry =
                DeleteEvents.newBuilder()
                        .setWriteId(TestStreams.newWriteId())
                        .setStream(stream)
                        .setErasureLsn(TestStreams.CURRENT_ERASURE);
        for (ModelBlock block : blocks) {
            if (entry.getBlocksCount() > 0 && random.nextBoolean()) continue;
            var part = entry.addBlocksBuilder().setFirstSequence(block.firstSequence);
            String certain = block.events.get(random.nextInt(block.events.size()));
            double share = random.nextInt(6) / 5.0;
            long end = 0;
            for (String event : List.copyOf(block.events)) {
                if (!event.equals(certain) && random.nextDouble() >= share) continue;
                String[] parts = event.split(" ", 2);
                long number = Long.parseLong(parts[0]);
                if (number == end)
                    part.setRuns(part.getRunsCount() - 1, part.getRunsList().getLast() + 1);
                else part.addRuns(number - end).addRuns(1);
                end = number + 1;
                part.setRawBytes(part.getRawBytes() + parts[1].length());
                part.setEventHash(
                        part.getEventHash() + EventHash.of(number, TestStreams.event(parts[1])));
                block.events.remove(event);
                block.bytes -= parts[1].length();
            }
            block.sealed = true;
        }
        blocks.removeIf(block -> block.events.isEmpty());
        streams.values().removeIf(List::isEmpty);
        return entry.build();
    }

    private MessageLite drop(String stream) {
        streams.remove(stream);
        drops.merge(stream, 1, Integer::sum);
        return RetentionWire.dropStream(stream);
    }

    /** One stream has its own cutoff, and a pattern covers either all others or none. */
    private MessageLite applyRetention() {
        String named = "s" + random.nextInt(4);
        boolean coversOthers = random.nextBoolean();
        long ofNamed = now - random.nextLong(60 * HOUR);
        long ofPattern = now - random.nextLong(60 * HOUR);
        long byDefault = now - random.nextLong(60 * HOUR);
        var entry = ApplyRetention.newBuilder().setArrivedBeforeMillis(byDefault);
        entry.addCutoffsBuilder().setPattern(named).setArrivedBeforeMillis(ofNamed);
        entry.addCutoffsBuilder()
                .setPattern(coversOthers ? "s*" : "*s")
                .setArrivedBeforeMillis(ofPattern);
        streams.forEach((stream, blocks) -> {
            long before = stream.equals(named) ? ofNamed : coversOthers ? ofPattern : byDefault;
            for (ModelBlock block : List.copyOf(blocks)) {
                int choice = random.nextInt(8);
                if (choice < 2) { // 1 is a block that has grown since it was selected
                    entry.addDropBuilder()
                            .setFirstSequence(block.firstSequence)
                            .setLastArrivalMillis(block.lastArrival - choice);
                } else if (choice == 2) {
                    entry.addSeal(block.firstSequence);
                    block.sealed = true;
                }
                if (choice == 0 || block.lastArrival < before) blocks.remove(block);
            }
        });
        streams.values().removeIf(List::isEmpty);
        while (!ids.isEmpty() && 1000 * ids.firstEntry().getValue() < byDefault)
            ids.pollFirstEntry();
        return entry.build();
    }

    /** Gives most lines one of a few ids, and returns the lines that are stored. */
    private List<String> addIds(StreamBatch.Builder batch, List<String> lines, long arrival) {
        var encoded = ByteBuffer.allocate(lines.size() * EventId.BYTES);
        var stored = new ArrayList<String>();
        for (int i = 0; i < lines.size(); i++) {
            String id = random.nextInt(5) == 0 ? null : "id" + random.nextInt(40);
            if (id != null)
                EventId.of(batch.getStream(), id, new byte[0], 0, 0)
                        .write(encoded, i * EventId.BYTES);
            if (id == null
                    || ids.putIfAbsent(
                                    batch.getStream()
                                            + "/"
                                            + drops.getOrDefault(batch.getStream(), 0)
                                            + id,
                                    arrival / 1000)
                            == null) stored.add(lines.get(i));
        }
        batch.setIds(ByteString.copyFrom(encoded));
        return stored;
    }

    private void append(List<ModelBlock> blocks, List<String> lines, long arrival, long bytesMax) {
        if (blocks.isEmpty() || blocks.getLast().sealed) {
            blocks.add(new ModelBlock());
            blocks.getLast().firstArrival = arrival;
            blocks.getLast().firstSequence = sequence + 1;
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
        try (EventView view = actual.dataset().view()) {
            assertThat(view.lastSequence()).isEqualTo(sequence);
            assertThat(view.streams())
                    .extracting(StreamSummary::name)
                    .containsExactlyElementsOf(streams.keySet());
            for (StreamSummary summary : view.streams()) {
                List<ModelBlock> blocks = Objects.requireNonNull(streams.get(summary.name()));
                List<String> events =
                        blocks.stream().flatMap(block -> block.events.stream()).toList();
                assertThat(TestStreams.events(view, summary.name())).isEqualTo(events);
                assertThat(summary.events()).isEqualTo(events.size());
                assertThat(summary.blocks()).isEqualTo(blocks.size());
                assertThat(summary.rawBytes())
                        .isEqualTo(blocks.stream().mapToLong(block -> block.bytes).sum());
            }
        }
        assertThat(actual.replica().corruptCollections()).isEmpty();
    }
}
