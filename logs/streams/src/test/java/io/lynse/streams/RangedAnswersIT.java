package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.api.LogQuery;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Remote blocks give the same answers as local ones, in every state of the cache. With {@code
 * -Dlynse.logs=DIRECTORY}, the lines come from the {@code .log} files of that directory.
 */
class RangedAnswersIT {
    private static final int BLOCKS = 2;
    private static final int BLOCK_EVENTS = 30_000;
    private static final long SECOND = 1_000_000_000;
    private static final List<String> FORMS =
            List.of(
                    "{\"level\":\"info\",\"user\":\"u%d\",\"message\":\"GET \\/items\\/%s done\"}",
                    "{\"level\":\"warn\",\"code\":%d,\"message\":\"caf\\u00e9 \\\"%s\\\" #033\"}",
                    "Jan  2 03:04:05 web sshd[%d]: Failed password for %s from 10.0.0.1 port 22",
                    "\033[31mlevel\033[0m=error shard=%d token=\033[1m%s\033[0m",
                    "worker %d has finished the long and tedious job with the name %s");

    private final Random random = new Random(Long.getLong("lynse.seed", 1));

    @TempDir Path directory;

    private List<String> sourceLines() throws IOException {
        var lines = new ArrayList<String>();
        String logs = System.getProperty("lynse.logs");
        if (logs == null) {
            // Each run of lines has one more form, so the first chunks have no escapes.
            for (int n = 0; n < BLOCK_EVENTS; n++) {
                int forms = 1 + n * FORMS.size() / BLOCK_EVENTS;
                lines.add(
                        FORMS.get(FORMS.size() - 1 - random.nextInt(forms) * 2 % FORMS.size())
                                .formatted(random.nextInt(500), randomId()));
            }
            return lines;
        }
        try (Stream<Path> files = Files.list(Path.of(logs))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".log")).sorted().toList())
                lines.addAll(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
        }
        return lines;
    }

    private String randomId() {
        return "x" + Long.toHexString(random.nextLong());
    }

    private List<LogQuery> queries(List<String> lines) {
        var queries = new ArrayList<LogQuery>();
        for (int round = 0; round < 2; round++) {
            String line = lines.get(random.nextInt(lines.size()));
            List<String> words =
                    Stream.of(line.split("\\W+", -1)).filter(word -> word.length() > 3).toList();
            String word = words.get(random.nextInt(words.size()));
            String id = line.substring(line.lastIndexOf('=') + 1);
            long from = round * random.nextLong(lines.size() / 2) * SECOND;
            long to = round == 0 ? Long.MAX_VALUE : from + lines.size() / 2 * SECOND;
            Stream.of(
                            "search request=" + id,
                            "search " + id,
                            "search \"" + word + "\" | stats count by level",
                            "search \"" + word + "\" | head 5",
                            "search level=error | timechart span=1h count",
                            "stats count by level",
                            "stats count, min(_time) by _source",
                            "sort -request | head 2")
                    .forEach(text ->
                            queries.add(new LogQuery("from main | " + text, from, to, false)));
        }
        return queries;
    }

    @Test
    void everyStateOfTheCacheGivesTheLocalAnswers() throws IOException {
        List<String> source = sourceLines();
        var lines = new ArrayList<String>();
        for (int n = 0; n < BLOCKS * BLOCK_EVENTS; n++)
            lines.add(source.get(n % source.size()) + " request=" + randomId());
        List<LogQuery> queries = queries(lines);
        try (var stream = new RemoteStream(directory)) {
            for (int block = 0; block < BLOCKS; block++)
                stream.appendBlock(
                        block + 1, lines.subList(block * BLOCK_EVENTS, (block + 1) * BLOCK_EVENTS));
            TestStreams.waitUntil(() -> stream.node.summaries().getFirst().bufferedEvents() == 0);
            List<List<Map<String, Object>>> local =
                    queries.stream().map(query -> run(stream, query)).toList();
            assertThat(local.get(1)).hasSize(1);
            stream.upload();
            long indexBytes = stream.stats().indexBytes();
            assertThat(indexBytes).isBetween(1L, stream.storedBytes() / 2);

            for (int state = 0; state < 4; state++) {
                if (state == 2) {
                    stream.node.stop();
                    for (Path file : stream.node.files(".ranges")) Files.delete(file);
                }
                stream.restart(state == 3 ? 3 * indexBytes : RemoteStream.CACHE_BYTES);
                for (int i = 0; i < queries.size(); i++) {
                    // In the first state, each query finds only the indexes.
                    if (state == 0) evictData(stream);
                    assertThat(run(stream, queries.get(i)))
                            .as("%s in state %d", queries.get(i), state)
                            .isEqualTo(local.get(i));
                }
            }
        }
    }

    private static void evictData(RemoteStream stream) {
        stream.node.resources.cache.evict(stream.stats().bytes() - stream.stats().indexBytes());
    }

    private static List<Map<String, Object>> run(RemoteStream stream, LogQuery query) {
        return stream.run(query, Duration.ofMinutes(5));
    }
}
