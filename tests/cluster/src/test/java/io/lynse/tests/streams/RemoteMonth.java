package io.lynse.tests.streams;

import static org.awaitility.Awaitility.await;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;
import io.lynse.model.cluster.Epoch;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.streams.commit.StreamCommit;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.commit.StreamManifest;
import io.lynse.streams.commit.StreamManifest.ListedBlock;
import io.lynse.streams.commit.StreamManifest.ListedStream;
import io.lynse.streams.segment.Compression;
import io.lynse.streams.segment.SegmentFile;
import io.lynse.streams.segment.SegmentFileWriter;
import io.lynse.streams.segment.SegmentObject;
import io.lynse.streams.summary.SummaryWriter;
import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.Server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Adds the stream {@code main} to a stopped standalone node, with blocks that are only in its
 * directory store. Ingest would merge small segments, so this class writes the objects and the
 * stream manifest itself.
 */
record RemoteMonth(int blocks, long startSecond) {
    static final int SEGMENTS_PER_BLOCK = 29;
    static final int EVENTS_PER_SEGMENT = 4;
    private static final int SECONDS_PER_EVENT = 8;

    /** One event, whose content follows from its number. No event is at a multiple of a minute. */
    record Line(int number, long second) {
        String app() {
            return "app" + number % 37;
        }

        String namespace() {
            return "team" + number % 37 / 4;
        }

        String pod() {
            return app() + "-" + number % 3;
        }

        boolean failed() {
            return number % 7 == 0;
        }

        String trace() {
            return HexFormat.of().toHexDigits((number + 1) * 0x9E3779B97F4A7C15L);
        }

        String text() {
            return "request result=" + (failed() ? "failed" : "ok") + " trace=" + trace();
        }
    }

    /** Returns a month that ended at least an hour ago. It takes 2,800 blocks to fill 30 days. */
    static RemoteMonth of(int blocks) {
        return new RemoteMonth(
                blocks,
                Instant.now()
                        .truncatedTo(ChronoUnit.HOURS)
                        .minus(Duration.ofDays(31))
                        .getEpochSecond());
    }

    int events() {
        return blocks * SEGMENTS_PER_BLOCK * EVENTS_PER_SEGMENT;
    }

    /** Returns the first full hour after the last event. */
    long endSecond() {
        return Math.ceilDiv(line(events()).second(), 3600) * 3600;
    }

    Line line(int number) {
        return new Line(number, startSecond + 1 + (long) number * SECONDS_PER_EVENT);
    }

    Stream<Line> lines() {
        return IntStream.range(0, events()).mapToObj(this::line);
    }

    /** Adds an event to another stream, and waits until the restore point has it. */
    static void writeAndUpload(Api api) throws IOException {
        new NumberedEvents(api, "other").send(0, 1, null).orFail("ingest");
        await().atMost(Server.TIMEOUT)
                .until(() ->
                        StreamCoordinators.status(api).path("pending_uploads").asLong(-1) == 0);
    }

    /** Writes the blocks. The node must have stopped after {@link #writeAndUpload}. */
    void addTo(Path data, Path bucket) throws IOException {
        String cluster = new BucketReader(new DirectoryObjectStore(bucket)).clusterIds().getFirst();
        try (var directory =
                new StreamDirectory(data.resolve("collections/" + StoredCollection.RESERVED_ID))) {
            StreamManifest last = Objects.requireNonNull(directory.readLastManifest());
            var listed = new ArrayList<ListedBlock>();
            for (int block = 0; block < blocks; block++)
                listed.add(
                        writeBlock(
                                bucket,
                                cluster,
                                block * SEGMENTS_PER_BLOCK * EVENTS_PER_SEGMENT,
                                last.lastSequence() + 1));
            var streams = new ArrayList<>(last.streams());
            streams.addFirst(new ListedStream("main", listed));
            StreamCommit.prepare(
                            directory,
                            new StreamManifest(
                                    last.generation() + 1,
                                    last.lsn(),
                                    last.lastSequence() + events(),
                                    streams,
                                    last.eventIds(),
                                    last.contentIds(),
                                    last.erasureLsn(),
                                    true,
                                    true,
                                    List.of()))
                    .finish();
        }
    }

    private ListedBlock writeBlock(Path bucket, String cluster, int firstLine, long baseSequence)
            throws IOException {
        long firstSequence = baseSequence + firstLine;
        var ids = new Random(firstSequence);
        Supplier<String> keys =
                () ->
                        BucketLayout.blockSegment(
                                cluster,
                                BucketLayout.STANDALONE_GROUP,
                                new Epoch(1),
                                firstSequence,
                                ids.nextLong());
        String summaryKey = BucketLayout.blockSummary(keys.get());
        Files.createDirectories(Objects.requireNonNull(bucket.resolve(summaryKey).getParent()));
        Path scratch = bucket.resolveSibling("summary-scratch");
        var summary = new SummaryWriter(scratch);
        var objects = new ArrayList<SegmentObject>();
        for (int segment = 0; segment < SEGMENTS_PER_BLOCK; segment++) {
            int from = firstLine + segment * EVENTS_PER_SEGMENT;
            String key = keys.get();
            try (var writer =
                    SegmentFileWriter.create(bucket.resolve(key), Compression.LZ4, 1 << 20)) {
                writer.add(baseSequence + from, batch(from));
                objects.add(new SegmentObject(key, writer.finish()));
            }
            try (var file =
                    SegmentFile.open(
                            bucket.resolve(key), objects.getLast().description(), _ -> {})) {
                summary.add(file);
            }
        }
        long now = System.currentTimeMillis();
        var block =
                new ListedBlock(
                        firstSequence,
                        now,
                        now,
                        true,
                        List.of(),
                        objects,
                        List.of(),
                        summary.finish(summaryKey, bucket.resolve(summaryKey)));
        summary.close();
        Files.deleteIfExists(scratch);
        return block;
    }

    private EventBatch batch(int from) {
        var batch = new EventBatchWriter();
        for (int number = from; number < from + EVENTS_PER_SEGMENT; number++) {
            Line line = line(number);
            batch.add(
                    new LogEvent()
                            .reset(line.text())
                            .setTime(line.second() * 1_000_000_000)
                            .set(PushedLabels.LABELS, FieldType.STRING, "app,namespace,pod")
                            .set("app", FieldType.STRING, line.app())
                            .set("namespace", FieldType.STRING, line.namespace())
                            .set("pod", FieldType.STRING, line.pod()));
        }
        return EventBatch.parse(batch.toBytes());
    }
}
