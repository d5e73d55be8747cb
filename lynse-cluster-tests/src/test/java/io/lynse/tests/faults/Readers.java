package io.lynse.tests.faults;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.ledger.Ledger;
import io.lynse.tests.ledger.Ledger.Reading;
import io.lynse.tests.ledger.LedgerProblem;
import io.lynse.tests.ledger.ObservedRow;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * One reader at each coordinator, which reads row after row until it is told to stop, and holds what it sees against the ledger. Every other read or so
 * is strong; of the others half may be answered by any member. These may come from a primary that was superseded unawares, or be confirmed by it
 * (docs/reads.md): an older row that they show is counted, and no problem.
 */
final class Readers implements AutoCloseable {

    private final Map<String, Object> collection;
    private final Ledger ledger;
    private final Duration pause;
    private final List<Thread> threads = new ArrayList<>();
    private final ConcurrentLinkedQueue<LedgerProblem> problems = new ConcurrentLinkedQueue<>();
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicLong strong = new AtomicLong();
    private final AtomicLong spread = new AtomicLong();
    private final AtomicLong older = new AtomicLong();
    private volatile boolean enough;

    private Readers(Map<String, Object> collection, Ledger ledger, Duration pause) {
        this.collection = collection;
        this.ledger = ledger;
        this.pause = pause;
    }

    static Readers start(List<Api> doors, Map<String, Object> collection, Ledger ledger, Duration pause, long seed) {
        var readers = new Readers(collection, ledger, pause);
        for (Api door : doors) {
            var random = new Random(seed + readers.threads.size());
            readers.threads.add(Thread.ofPlatform().name("reader-" + readers.threads.size()).start(() -> readers.run(door, random)));
        }
        return readers;
    }

    private void run(Api door, Random random) {
        while (!enough) {
            ledger.begin(random).ifPresent(reading -> read(door, reading, random.nextBoolean(), random.nextBoolean()));
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    /** @param anywhere whether any member may answer, if it is not strong */
    private void read(Api door, Reading reading, boolean strongly, boolean anywhere) {
        try {
            Map<String, Object> body = new HashMap<>(collection);
            body.put("id", ObservedRow.json(reading.id()));
            body.put("consistency", strongly ? "strong" : "default");
            body.put("read_from", anywhere ? "any" : "primary");
            ApiResponse answer = door.post("/read_by_only_id", body);
            boolean absent = answer.status() == 400 && answer.error().contains("does not exist");
            if (answer.status() != 200 && !absent) {
                failed.incrementAndGet();
                return;
            }
            answered.incrementAndGet();
            if (strongly) strong.incrementAndGet();
            else if (anywhere) spread.incrementAndGet();
            ledger.end(reading, absent ? null : row(answer.params().get("item"))).ifPresent(problem -> tell(problem, strongly));
        } catch (IOException noAnswer) {
            failed.incrementAndGet();
        }
    }

    private void tell(LedgerProblem problem, boolean strongly) {
        if (problem.kind() == LedgerProblem.Kind.OLD_READ && !strongly) older.incrementAndGet();
        else problems.add(problem);
    }

    private static @Nullable ObservedRow row(JsonNode triple) {
        List<ObservedRow> rows = ObservedRow.of(triple, Api.JSON.createArrayNode());
        return rows.isEmpty() ? null : rows.getFirst();
    }

    List<LedgerProblem> problems() {
        return List.copyOf(problems);
    }

    long answered() {
        return answered.get();
    }

    /** Of those answered. */
    long strong() {
        return strong.get();
    }

    /** Of those answered, by any member. */
    long spread() {
        return spread.get();
    }

    /** Older rows than were acknowledged before, shown by reads that were not strong. */
    long older() {
        return older.get();
    }

    long failed() {
        return failed.get();
    }

    @Override
    public void close() {
        enough = true;
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new AssertionError(interrupted);
            }
        }
    }
}
