package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.model.request.Deadline;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.api.QueryShard;
import io.lynse.query.execution.DistributedQueries;
import io.lynse.query.execution.ShardQueryExecutor;
import io.lynse.query.execution.ShardQuerySettings;
import io.lynse.streams.remote.SegmentCache;
import io.lynse.wire.v1.StreamBatch;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** Catalogue queries return the same answers for remote blocks as for local ones. */
class RemoteSummariesIT {
    private static final int EVENTS = 20_000;
    private static final String SOURCES = "from * | stats count, min(_time), max(_time) by _source";
    private static final List<LogQuery> QUERIES =
            List.of(
                    LogQuery.of(SOURCES),
                    LogQuery.of("from * | stats count, range(_time) by index, source"),
                    LogQuery.of("from app | top 3 _source"),
                    LogQuery.of("from * | stats min(_time)"),
                    new LogQuery(SOURCES, 5_000, 19_000, false),
                    new LogQuery("from * | stats count", 5_000, 19_000, false));

    @TempDir Path temporary;
    private ObservedStore store;
    private TestStreams node;
    private ShardQueryExecutor executor = newExecutor();

    private static ShardQueryExecutor newExecutor() {
        return new ShardQueryExecutor(new ShardQuerySettings(2, 16, 64 << 20, 0));
    }

    @BeforeEach
    void start() {
        store = new ObservedStore(temporary.resolve("store"));
        node =
                new TestStreams(
                        temporary.resolve("node"),
                        TestStreams.LARGE,
                        new SegmentCache(store, temporary.resolve("cache"), 1 << 30));
    }

    @AfterEach
    void stop() {
        executor.close();
        node.close();
    }

    /** Seals a block of three chunks. An empty source stands for an event without the field. */
    private void appendBlock(String stream, IntFunction<String> sources) {
        var random = new Random(1);
        var writer = new EventBatchWriter();
        for (int n = 0; n < EVENTS; n++) {
            LogEvent event =
                    new LogEvent()
                            .reset(
                                    Long.toHexString(random.nextLong())
                                            + Long.toHexString(random.nextLong()))
                            .setTime(n + random.nextInt(4));
            if (!sources.apply(n).isEmpty())
                event.set(LogEvent.SOURCE, FieldType.STRING, sources.apply(n));
            if (n % 7 == 0) event.set("size", n % 2 == 0 ? FieldType.LONG : FieldType.STRING, "1");
            writer.add(event);
        }
        var batch =
                StreamBatch.newBuilder()
                        .setStream(stream)
                        .setEvents(ByteString.copyFrom(writer.toBytes()));
        node.submit(TestStreams.entry(1, 1).addStreams(batch).build());
    }

    private void upload(int blocks) {
        TestStreams.waitUntil(() -> node.dataset().readyUploads().size() == blocks);
        node.upload(store).forEach(node::submit);
        // The local files are deleted once their indexes are cached.
        node.replica().leaseCheckpoint(node.replica().nodeId()).close();
        TestStreams.waitUntil(() -> node.files(".seg").isEmpty());
        // The cached results of the local blocks would also answer for the remote ones.
        executor.close();
        executor = newExecutor();
    }

    private DistributedQueries queries() {
        QueryShard shard =
                new QueryShard() {
                    @Override
                    public String name() {
                        return "shard";
                    }

                    @Override
                    public byte[] execute(byte[] request, Deadline deadline) {
                        return executor.execute(request, node.dataset(), deadline);
                    }
                };
        return new DistributedQueries(() -> List.of(shard), 64 << 20);
    }

    private List<Object> answers(List<LogQuery> queries) {
        Deadline deadline = Deadline.after(Duration.ofMinutes(1));
        var answers = new ArrayList<Object>(queries().fields(null, deadline).fields());
        for (LogQuery query : queries) {
            QueryOutcome outcome = queries().run(query, 0, Long.MAX_VALUE, answers::add, deadline);
            answers.add(outcome);
        }
        return answers;
    }

    @Test
    void theLocalIndexesAnswerWithoutARequest() {
        appendBlock("app", _ -> "one");
        List<Object> local = answers(List.of(LogQuery.of(SOURCES)));
        upload(1);

        assertThat(answers(List.of(LogQuery.of(SOURCES)))).isEqualTo(local);
        assertThat(store.gets).isEmpty();
    }

    @Test
    void readsASmallPartOfEachSegmentOnce() {
        appendBlock("app", _ -> "one");
        appendBlock("app", n -> n < 9_000 ? "one" : "file-" + n % 3);
        appendBlock("web", _ -> "two");
        List<Object> local = answers(QUERIES);
        upload(3);
        TestStreams.waitUntil(() -> node.files(".ranges").size() == 3);
        node.resources.cache.evict(Long.MAX_VALUE);

        assertThat(answers(QUERIES)).isEqualTo(local);

        long storedBytes = store.list("").stream().mapToLong(ObjectStore.ObjectInfo::bytes).sum();
        assertThat(node.resources.cacheStats().downloadedBytes()).isBetween(1L, storedBytes / 2);
        store.gets.clear();
        assertThat(answers(QUERIES)).isEqualTo(local);
        assertThat(store.gets).isEmpty();
    }

    @Test
    void handlesMissingColouredAndVeryManySources() {
        appendBlock("app", n -> n % 2 == 0 ? "" : "one");
        appendBlock("app", _ -> "");
        appendBlock("app", _ -> "\u001b[31mone\u001b[0m");
        appendBlock("web", n -> "file-" + n);
        List<Object> local = answers(QUERIES);
        upload(4);

        assertThat(answers(QUERIES)).isEqualTo(local);
        assertThat(node.resources.cacheStats().downloadedBytes())
                .isLessThan(store.list("").stream().mapToLong(ObjectStore.ObjectInfo::bytes).sum());
    }

    @Test
    void aQueryThatNeedsMoreThanTheSummariesReadsTheEvents() {
        appendBlock("app", n -> "file-" + n % 3);
        List<LogQuery> queries =
                Stream.of(
                                "search size=1 | stats count by _source",
                                "eval _source=size | stats count by _source",
                                "eval _time=size | stats min(_time) by _source",
                                "stats max(size), count(_time) by _source",
                                "timechart span=1s count by _source")
                        .map(commands -> LogQuery.of("from app | " + commands))
                        .toList();
        List<Object> local = answers(queries);
        upload(1);

        assertThat(answers(queries)).isEqualTo(local);
    }
}
