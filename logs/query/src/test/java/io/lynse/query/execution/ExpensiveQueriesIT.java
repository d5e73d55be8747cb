package io.lynse.query.execution;

import static io.lynse.query.api.QueryException.Code.QUERY_MEMORY_EXCEEDED;
import static io.lynse.query.api.QueryException.Code.QUERY_TIMEOUT;
import static io.lynse.query.api.QueryException.Code.QUERY_TOO_LARGE;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.lynse.error.LynseError;
import io.lynse.events.model.LogEvent;
import io.lynse.events.query.QueryArgument;
import io.lynse.memory.MemoryBudget;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryThreads;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A valid query cannot exceed its time or its memory, and cannot block another query. */
@Timeout(120)
class ExpensiveQueriesIT {
    private static final int BUDGET_BYTES = 4 << 20;
    private static final String SLOW_REGEX = "(.{1,60} ){1,30}[xyz]{2}";
    private static final String ENDLESS_ROWS =
            "| makeresults count=100000000 | eval n=mvrange(0,1000) | stats count";
    private static final LynseError CANCELLED = new LynseError.Unavailable("test", Duration.ZERO);

    private final TwoShards shards =
            new TwoShards(new ShardQuerySettings(2, 256, BUDGET_BYTES, 0), BUDGET_BYTES);

    @AfterEach
    void allMemoryIsReleased() {
        assertThat(shards.queries.memoryBytes()).isZero();
        assertThat(shards.executor.stats().memoryBytes()).isZero();
        shards.close();
    }

    private static String repeat(int count, IntFunction<String> part) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining());
    }

    private static String logQl(String pipeline) {
        return "| logql entries " + QueryArgument.string("{index=\"main\"} " + pipeline).text();
    }

    private void appendLine(String line) {
        shards.a.append(new LogEvent().reset(line).setTime(1));
    }

    private QueryException failure(String query, Deadline deadline) {
        return catchThrowableOfType(
                QueryException.class,
                () -> shards.queries.run(LogQuery.of(query), 0, 1, _ -> {}, deadline));
    }

    /** Returns a deadline that passes when it has been checked this often. */
    private static Deadline afterChecks(int count) {
        return Deadline.after(Duration.ofNanos(count), new AtomicLong()::getAndIncrement);
    }

    static Stream<String> expensiveRows() {
        String needle = "a b".repeat(300) + "ccc" + "a b".repeat(300);
        return Stream.of(
                "| regex _raw=\"" + SLOW_REGEX + "\"",
                "| head 1 | regex _raw=\"" + SLOW_REGEX + "\"",
                "| rex \"(?<x>" + SLOW_REGEX + ")\"",
                "| rex mode=sed \"s/" + SLOW_REGEX + "/x/g\"",
                "| eval x=replace(_raw, \"" + SLOW_REGEX + "\", \"\")",
                "| eval x=mvfind(_raw, lower(\"" + SLOW_REGEX + "\"))",
                "| unpack_pattern \"" + repeat(60, i -> "%{f" + i + ":rest} ") + "z\"",
                "| where _raw like \"%" + needle + "%\"",
                "\"" + needle + "\"",
                "| eval x=1" + ", x=len(md5(_raw))".repeat(1500),
                "| makeresults | eval x=mvrange(0, 8000), y=mvrange(8000, 16000) | where x=y",
                "| makeresults | eval x=mvrange(0, 3000) | eval y=mvmap(x, sum(mvrange(0, 3000)))",
                logQl("|~ `" + SLOW_REGEX + "`"),
                logQl("| regexp `(?P<x>" + SLOW_REGEX + ")`"),
                logQl("| label_format x=`{{__line__}}` | x=~`" + SLOW_REGEX + "`"));
    }

    /** Without checks in a row, a query of one row checks its deadline only a few times. */
    @ParameterizedTest(name = "{index}")
    @MethodSource("expensiveRows")
    void aQueryStopsInsideOneRow(String query) {
        appendLine("a b".repeat(60_000));
        var onOneShard = new DistributedQueries(() -> List.of(shards.a), BUDGET_BYTES);

        QueryException error =
                catchThrowableOfType(
                        QueryException.class,
                        () -> onOneShard.run(LogQuery.of(query), 0, 1, _ -> {}, afterChecks(200)));

        assertThat(error).isNotNull();
        assertThat(error.code()).isEqualTo(QUERY_TIMEOUT);
        assertThat(onOneShard.memoryBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ENDLESS_ROWS,
                "| regex _raw=\"" + SLOW_REGEX + "\" | stats count",
                "| head 100 | regex _raw=\"" + SLOW_REGEX + "\" | stats count"
            })
    void aSmallQueryFinishesBesideExpensiveOnesWhichStopWhenCancelled(String expensive)
            throws InterruptedException {
        for (int i = 0; i < 100; i++) appendLine("a b".repeat(60_000));
        shards.a.append("small", List.of(InMemoryShard.event(1, "n", 7)));
        int count = 2 * Runtime.getRuntime().availableProcessors();
        var control = new QueryControl();
        var started = new CountDownLatch(count);
        var failures = new ArrayList<CompletableFuture<QueryException>>();
        try (var large = new ShardQueryExecutor(new ShardQuerySettings(2, 1024, 1L << 40, 0))) {
            var queries = new DistributedQueries(() -> List.of(shards.a.on(large)), 1L << 40);
            for (int i = 0; i < count; i++) {
                var checks = new AtomicLong();
                // The clock stands still, and reports when the query is well under way.
                Deadline deadline =
                        Deadline.after(
                                        Duration.ofDays(1),
                                        () -> {
                                            if (checks.incrementAndGet() == 200)
                                                started.countDown();
                                            return 0;
                                        })
                                .controlledBy(control);
                failures.add(
                        CompletableFuture.supplyAsync(
                                () ->
                                        catchThrowableOfType(
                                                QueryException.class,
                                                () ->
                                                        queries.run(
                                                                LogQuery.of(expensive),
                                                                0,
                                                                1,
                                                                _ -> {},
                                                                deadline)),
                                Thread::startVirtualThread));
            }
            try {
                started.await();
                var sum = new ArrayList<Object>();
                // This thread finds no carrier if the expensive queries compute on virtual threads.
                Thread.startVirtualThread(() ->
                                queries.run(
                                        LogQuery.of("from small | stats sum(n) as s"),
                                        0,
                                        1,
                                        row -> sum.add(row.get("s")),
                                        TwoShards.minute()))
                        .join();

                assertThat(sum).containsExactly(7L);
                assertThat(failures).noneMatch(CompletableFuture::isDone);
            } finally {
                control.cancel(CANCELLED);
            }
            assertThat(failures).allMatch(each -> each.join().code() == QUERY_TIMEOUT);
            assertThat(queries.memoryBytes() + large.stats().memoryBytes()).isZero();
        }
    }

    static Stream<String> largeRows() {
        String numbers = "| eval a=mvrange(0, 20000) ";
        String text = "| eval s=\"x\"" + ", s=s . s".repeat(16) + " ";
        String name = "n".repeat(10_000);
        return Stream.of(
                repeat(40, i -> "| eval a" + i + "=mvrange(0, 500000) "),
                repeat(40, i -> "| eval a" + i + "=mvrange(0, 20000) "),
                text + repeat(40, i -> "| eval a" + i + "=split(substr(s, 1, 10000), \"\") "),
                repeat(40, i -> "| eval a" + i + "=mvrange(0, 20000) | reverse "),
                "| eval a=" + "mvzip(mvrange(0, 20000), ".repeat(20) + "1" + ")".repeat(20),
                text + "| rex field=s max_match=0 \"(?<a>(?<b>(?<c>.)))\"",
                "| eval j=\"{},\""
                        + ", j=j . j".repeat(16)
                        + " | eval t=json_valid(\"[\" . j . \"0]\")",
                numbers + "| sort a" + ", a".repeat(500),
                numbers + "| eval b=mvrange(0, 20) | eventstats count by a, b",
                numbers + "| rename a as " + name + " | format",
                "| autoregress " + name + " p=1-1000",
                text
                        + "| eval k=mvrange(0, 200) | mvexpand k | autoregress s p=1-200 | stats"
                        + " count",
                "| eval k=mvrange(0, 1000) | mvexpand k | transpose 0 | eval k=1"
                        + (" | join left=" + name + " right=R where " + name + ".k=R.k")
                        + " [| makeresults | eval k=1]",
                repeat(40, i -> "| where match(n, \"a{999}b{999}c{999}" + i + "\") "));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("largeRows")
    void theValuesOfOneRowAreChargedAcrossCommands(String commands) {
        shards.a.append(InMemoryShard.event(1, "n", 1));
        var onOneShard = new DistributedQueries(() -> List.of(shards.a), BUDGET_BYTES);

        for (String source : List.of("| makeresults ", "from main ")) {
            QueryException error =
                    catchThrowableOfType(
                            QueryException.class,
                            () ->
                                    onOneShard.run(
                                            LogQuery.of(source + commands),
                                            0,
                                            1,
                                            _ -> {},
                                            TwoShards.minute()));

            assertThat(error).as(source).isNotNull();
            assertThat(error.code()).as(source).isEqualTo(QUERY_MEMORY_EXCEEDED);
            assertThat(onOneShard.memoryBytes()).isZero();
        }
    }

    /** Together, the rows compute many times the budget. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "from main",
                "| head 200",
                "| head 200 | reverse",
                "| head 200 | foreach n* [eval x=mvrange(0, 5000)]",
                "| makeresults | eval n=mvrange(0, 200) | mvexpand n"
            })
    void theValuesOfARowAreReleasedAfterIt(String source) {
        shards.fill(200);

        assertThat(
                        shards.run(
                                        source
                                                + " | eval a=mvrange(0, 5000) | eval c=mvcount(a) |"
                                                + " stats sum(c) as s")
                                .column("s"))
                .containsExactly(1_000_000L);
    }

    @Test
    void theControlOfAQueryReportsItsMemory() {
        var control = new QueryControl();
        var held = new AtomicLong();

        shards.queries.run(
                LogQuery.of("| makeresults | eval a=mvrange(0, 50000)"),
                0,
                1,
                _ -> held.set(control.memoryBytes()),
                TwoShards.minute().controlledBy(control));

        assertThat(held.get()).isGreaterThan(1 << 20);
        assertThat(control.memoryBytes()).isZero();
    }

    @Test
    void aWaitForAShardEndsWhenTheQueryIsCancelled() {
        var control = new QueryControl();
        var released = new CompletableFuture<Boolean>();
        shards.b.beforeCall =
                () -> {
                    control.cancel(CANCELLED);
                    released.join();
                };

        QueryException error =
                failure("| stats count", Deadline.after(Duration.ofDays(1)).controlledBy(control));

        released.complete(true);
        assertThat(error.code()).isEqualTo(QUERY_TIMEOUT);
    }

    @Test
    void nestedMergesCannotTakeAllThreads() {
        String query =
                "$a = | makeresults count=100000; $b = | multisearch"
                        + " $a".repeat(10)
                        + "; | multisearch"
                        + " $b".repeat(10);
        var queries = new DistributedQueries(List::of, 1 << 30);

        assertThat(
                        catchThrowableOfType(
                                        QueryException.class,
                                        () ->
                                                queries.run(
                                                        LogQuery.of(query),
                                                        0,
                                                        1,
                                                        _ -> {},
                                                        TwoShards.minute()))
                                .code())
                .isEqualTo(QUERY_TOO_LARGE);
    }

    @Test
    void aStackOverflowIsAnErrorOfTheQuery() {
        try (var budget = new QueryBudget(MemoryBudget.unlimited(), TwoShards.minute())) {
            assertThat(
                            catchThrowableOfType(
                                            QueryException.class,
                                            () ->
                                                    QueryThreads.call(
                                                            budget, () -> depth(Long.MAX_VALUE)))
                                    .code())
                    .isEqualTo(QUERY_TOO_LARGE);
        }
    }

    private static long depth(long levels) {
        return levels == 0 ? 0 : 1 + depth(levels - 1);
    }

    @Test
    void theCaseOfLongTextIsConvertedAsAWhole() {
        String text = "ΟΔΟΣ Σ ßİ𐐀 ΑΣΑ ΑΣΣ a".repeat(300);

        TwoShards.Answer answer =
                shards.run("| makeresults | eval s=\"" + text + "\", l=lower(s), u=upper(s)");

        assertThat(answer.column("l")).containsExactly(text.toLowerCase(Locale.ROOT));
        assertThat(answer.column("u")).containsExactly(text.toUpperCase(Locale.ROOT));
    }
}
