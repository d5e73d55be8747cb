package io.lynse.http.ingest;

import io.lynse.config.settings.LogApiSettings;
import io.lynse.error.LynseError;
import io.lynse.events.model.IdWindowSize;
import io.lynse.events.model.Ingest;
import io.lynse.events.model.IngestEntries;
import io.lynse.events.model.IngestPart;
import io.lynse.events.model.IngestReport;
import io.lynse.events.model.StreamLimit;
import io.lynse.ingest.IngestMeters;
import io.lynse.ingest.IngestProtocol;
import io.lynse.ingest.ListenerBatch;
import io.lynse.ingest.StreamBuckets;
import io.lynse.maintenance.retention.ActiveLogSettings;
import io.lynse.memory.RequestMemory;
import io.lynse.model.logs.SkippedEvents;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;
import io.micrometer.core.instrument.MeterRegistry;

import org.springframework.boot.context.properties.bind.Binder;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Two shard groups for listeners. The second one can store a part and lose the response. */
public final class ListenerBackend implements FakeLogBackend {
    public volatile boolean losesResponses;

    /** The encoded size of the largest batch. */
    public volatile long batchBytesMax;

    private final List<Map<String, Object>> events = new ArrayList<>();
    private final Set<String> unacknowledged = new HashSet<>();

    public ListenerBatch beginBatch(MeterRegistry registry) {
        return new ListenerBatch(
                this,
                ActiveLogSettings.of(
                        new Binder(List.of()).bindOrCreate("logs", LogApiSettings.class)),
                new StreamBuckets(System::nanoTime),
                IngestMeters.register(registry, IngestProtocol.SYSLOG),
                ZoneOffset.UTC);
    }

    /** Returns the events as a query does: by time, and equal times in the order of storage. */
    public synchronized List<Map<String, Object>> events() {
        return events.stream()
                .sorted(
                        Comparator.comparing(
                                event -> Instant.parse(String.valueOf(event.get("_time")))))
                .toList();
    }

    @Override
    public List<QueryShard> shards() {
        return Collections.nCopies(2, IngestFixture.EMPTY_SHARD);
    }

    @Override
    public int replicationFactor() {
        return 1;
    }

    /** An acknowledged write id leaves the deduplication window at once. */
    @Override
    public synchronized IngestReport ingest(
            Ingest ingest, RequestMemory memory, Deadline deadline) {
        long bytes =
                ingest.parts().stream()
                        .flatMap(part -> part.streams().stream())
                        .mapToLong(stream -> stream.batch().remaining())
                        .sum();
        batchBytesMax = Math.max(batchBytesMax, bytes);
        var entries =
                new IngestEntries(
                        ingest,
                        0,
                        Long.MAX_VALUE,
                        false,
                        StreamLimit.RAISED,
                        IdWindowSize.ORIGINAL);
        for (IngestPart part : ingest.parts()) {
            String writeId = ingest.key() + "/" + part.shard() + "/" + part.number();
            if (!unacknowledged.remove(writeId))
                part.streams().forEach(stream -> events.addAll(IngestFixture.decode(stream)));
            if (losesResponses && part.shard() == 1) {
                unacknowledged.add(writeId);
                entries.report()
                        .failRemaining(List.of(part), new LynseError.OutcomeUnknown("no response"));
            } else {
                entries.appendInOrder(List.of(part), (_, _) -> SkippedEvents.NONE);
            }
        }
        return entries.report();
    }
}
