package io.lynse.http.ingest;

import io.lynse.backend.InMemoryDatabases;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.events.model.EventBatch;
import io.lynse.events.model.Ingest;
import io.lynse.events.model.IngestPart;
import io.lynse.events.model.IngestReport;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.Rotation;
import io.lynse.http.TestServer;
import io.lynse.memory.RequestMemory;
import io.lynse.model.logs.GroupCounts;
import io.lynse.model.logs.LabelRouting;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;

import org.jspecify.annotations.Nullable;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** A test server whose log backend has three shards, and records what it is asked to store. */
public final class IngestFixture implements FakeLogBackend, AutoCloseable {
    static final QueryShard EMPTY_SHARD =
            new QueryShard() {
                @Override
                public String name() {
                    return "empty";
                }

                @Override
                public byte[] execute(byte[] request, Deadline deadline) {
                    return new byte[0];
                }
            };

    public final TestServer server;

    /** The fields of each event, with its time, raw line and stream. */
    public final List<Map<String, Object>> events = new CopyOnWriteArrayList<>();

    /** Each part as {@code shard/number:events}. */
    public final List<String> parts = new CopyOnWriteArrayList<>();

    final List<Long> digests = new CopyOnWriteArrayList<>();
    public volatile @Nullable LynseError failure;

    /** Whether each request was allowed to rotate. */
    final List<Boolean> rotatable = new CopyOnWriteArrayList<>();

    /** Each request's key and the groups of its parts. */
    final List<String> attempts = new CopyOnWriteArrayList<>();

    public volatile GroupCounts groupCounts = GroupCounts.fixed(3);
    volatile boolean maySpread = true;
    public volatile LabelRouting labelRouting = LabelRouting.ALWAYS;

    /** Whether the groups fail after they may have stored the events. */
    volatile boolean outcomeUnknown;

    public IngestFixture(Map<String, Object> settings, Class<?>... protocols) {
        server = new TestServer(new InMemoryDatabases(false), this, settings, protocols);
    }

    public void reset() {
        events.clear();
        parts.clear();
        digests.clear();
        rotatable.clear();
        attempts.clear();
        groupCounts = GroupCounts.fixed(3);
        failure = null;
        labelRouting = LabelRouting.ALWAYS;
        maySpread = true;
        outcomeUnknown = false;
    }

    public HttpResponse<byte[]> send(String method, String path, byte[] body, String... headers) {
        var request = HttpRequest.newBuilder(server.uri(path));
        if (headers.length > 0) request.headers(headers);
        return server.send(
                request.method(method, HttpRequest.BodyPublishers.ofByteArray(body)).build());
    }

    public HttpResponse<byte[]> post(String path, String body, String... headers) {
        return send("POST", path, body.getBytes(StandardCharsets.UTF_8), headers);
    }

    @Override
    public List<QueryShard> shards() {
        return Collections.nCopies(3, EMPTY_SHARD);
    }

    @Override
    public boolean allNodesRotate() {
        return groupCounts.grows();
    }

    @Override
    public GroupCounts groupCounts() {
        return groupCounts;
    }

    @Override
    public LabelRouting labelRouting() {
        return labelRouting;
    }

    @Override
    public boolean maySpread() {
        return maySpread;
    }

    @Override
    public int replicationFactor() {
        return 1;
    }

    @Override
    public IngestReport ingest(Ingest ingest, RequestMemory memory, Deadline deadline) {
        LynseError error = failure;
        if (error != null) throw new LynseException(error);
        rotatable.add(ingest.rotatable());
        int rotation = Rotation.of(ingest, ingest.routing());
        attempts.add(
                ingest.key().text()
                        + ingest.parts().stream()
                                .map(part -> ingest.routing().groupOf(part, rotation))
                                .toList());
        if (outcomeUnknown) {
            var report = new IngestReport(ingest);
            report.failRemaining(ingest.parts(), new LynseError.OutcomeUnknown("no response"));
            return report;
        }
        digests.add(ingest.digest());
        for (IngestPart part : ingest.parts()) {
            int count = part.streams().stream().mapToInt(IngestPart.StreamEvents::count).sum();
            parts.add(part.shard() + "/" + part.number() + ":" + count);
            part.streams().forEach(stream -> events.addAll(decode(stream)));
        }
        return IngestReport.allStored(ingest);
    }

    static List<Map<String, Object>> decode(IngestPart.StreamEvents stream) {
        byte[] bytes = new byte[stream.batch().remaining()];
        stream.batch().duplicate().get(bytes);
        var decoded = new ArrayList<Map<String, Object>>();
        var event = new LogEvent();
        for (EventBatch.Reader reader = EventBatch.parse(bytes).reader(); reader.next(event); ) {
            var fields = new HashMap<String, Object>();
            fields.put("index", stream.stream());
            fields.put("_raw", event.raw());
            fields.put("_time", Instant.EPOCH.plusNanos(event.timeNanos()).toString());
            for (int i = 0; i < event.fieldCount(); i++)
                fields.put(event.field(i).name(), event.field(i).value());
            decoded.add(fields);
        }
        return decoded;
    }

    @Override
    public void close() {
        server.close();
    }
}
