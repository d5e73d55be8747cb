package io.lynse.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.extract.EpochTimes;
import io.lynse.events.model.EventId;
import io.lynse.events.model.IdWindowSize;
import io.lynse.events.model.Ingest;
import io.lynse.events.model.IngestEntries;
import io.lynse.events.model.IngestReport;
import io.lynse.events.model.StreamLimit;
import io.lynse.maintenance.retention.ActiveLogSettings;
import io.lynse.memory.RequestMemory;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.logs.SkippedEvents;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.ZoneOffset;
import java.util.BitSet;
import java.util.List;

class EventCollectorTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @Test
    void duplicatesAreAcknowledgedButNotCountedAsStored() {
        var duplicates = new BitSet();
        duplicates.set(2, 50);
        var batch =
                new ListenerBatch(
                        new DroppingBackend(duplicates),
                        new DefaultSettings(),
                        new StreamBuckets(System::nanoTime),
                        IngestMeters.register(registry, IngestProtocol.LOKI),
                        ZoneOffset.UTC);
        add(batch, "no id", null);
        for (int i = 1; i < 50; i++) add(batch, "login failed", new EventId(1, 1, 1));
        add(batch, "end", new EventId(2, 2, 2));

        batch.commit(Deadline.after(Duration.ofHours(1)));

        assertThat(batch.accepted()).isEqualTo(51);
        assertThat(count("events")).isEqualTo(3);
        assertThat(count("duplicate.events")).isEqualTo(48);
        assertThat(count("bytes")).isEqualTo(5 + 12 + 3);
        assertThat(count("events.without.host")).isEqualTo(3);
        assertThat(count("events.without.timestamp")).isEqualTo(3);
    }

    private static void add(EventCollector batch, String line, @Nullable EventId id) {
        var _ = batch.start(TextSlice.of(line));
        var _ = batch.add(EpochTimes.NONE, new EventOrigin("main", null, null, null), id);
    }

    private double count(String name) {
        return registry.get("lynse.logs.ingest." + name).counter().count();
    }

    private record DroppingBackend(BitSet duplicates) implements FakeLogBackend {
        @Override
        public List<QueryShard> shards() {
            return List.of(new UnreadableShard("g0"));
        }

        @Override
        public int replicationFactor() {
            return 1;
        }

        @Override
        public IngestReport ingest(Ingest ingest, RequestMemory memory, Deadline deadline) {
            var entries =
                    new IngestEntries(
                            ingest,
                            0,
                            Long.MAX_VALUE,
                            true,
                            StreamLimit.RAISED,
                            IdWindowSize.ORIGINAL);
            entries.appendInOrder(
                    ingest.parts(), (_, _) -> new SkippedEvents(duplicates, new BitSet()));
            return entries.report();
        }
    }

    private record UnreadableShard(String name) implements QueryShard {
        @Override
        public byte[] execute(byte[] request, Deadline deadline) {
            throw new UnsupportedOperationException();
        }
    }

    private record DefaultSettings() implements ActiveLogSettings {
        @Override
        public LogSettings current() {
            return LogSettings.of(LogSettings.DEFAULT_RETENTION, 1);
        }

        @Override
        public long arrivalMillis() {
            return 1;
        }

        @Override
        public void onEventsStored() {}
    }
}
