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
 * Runs one reader per coordinator. Each reads rows until it is closed, and checks them against the ledger. About half of the reads are strong, and half of the rest may be served by any member.
 *
 * <p>A read that is not strong can be served or confirmed by a deposed primary that has not yet learned of the new epoch (see docs/reads.md). A stale result of such a read is counted but is not a violation.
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

    /**
     * Reads one row and checks it.
     *
     * @param anywhere whether any member may serve the read, if it is not strong
     */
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

    /** Returns the number of successful strong reads. */
    long strong() {
        return strong.get();
    }

    /** Returns the number of successful reads that any member was allowed to serve. */
    long spread() {
        return spread.get();
    }

    /** Returns the number of stale results among the reads that were not strong. */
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
