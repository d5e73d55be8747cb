package io.lynse.tests.processes.recovery;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Until it is closed, creates collections, writes a few rows to each, and drops an earlier one.
 * Afterwards every acknowledged change must hold, and no partly created or partly dropped
 * collection may block its name.
 */
final class SchemaChurn implements AutoCloseable {

    /** Enough ids to reach every group. */
    private static final int ROWS = 8;

    /** A collection is dropped after this many newer ones have been created. */
    private static final int KEPT = 3;

    private final Api api;
    private final String database;
    private final int run;
    private final List<String> populated = new ArrayList<>();
    private final List<String> dropped = new ArrayList<>();
    private final List<String> inDoubt = new ArrayList<>();
    private final Thread thread;
    private volatile boolean stopping;

    private SchemaChurn(Api api, String database, int run) {
        this.api = api;
        this.database = database;
        this.run = run;
        this.thread = Thread.ofPlatform().name("schema-churn").unstarted(this::churn);
    }

    static SchemaChurn start(Api api, String database, int run) {
        var churn = new SchemaChurn(api, database, run);
        churn.thread.start();
        return churn;
    }

    @Override
    public void close() {
        stopping = true;
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }

    private void churn() {
        for (int i = 0; !stopping; i++) {
            String name = "churn-" + run + "-" + i;
            if (succeeds("/required_collection", name, Map.of("dim", 1))
                    && succeeds("/add", name, rows())) {
                populated.add(name);
            } else {
                inDoubt.add(name);
            }
            if (populated.size() <= KEPT) continue;
            String oldest = populated.removeFirst();
            if (succeeds("/drop_collection", oldest, Map.of())) {
                dropped.add(oldest);
            } else {
                inDoubt.add(oldest);
            }
        }
    }

    /** Returns one line per violated guarantee. */
    List<String> problems() throws IOException {
        var problems = new ArrayList<String>();
        for (String name : populated) {
            if (!exists(name)) {
                problems.add(name + " was acknowledged but is missing");
            } else if (size(name) != ROWS) {
                problems.add(name + " holds " + size(name) + " rows instead of " + ROWS);
            }
        }
        for (String name : lastOf(dropped)) {
            if (exists(name)) problems.add(name + " was dropped but still exists");
        }
        var names = new ArrayList<>(populated);
        names.addAll(lastOf(dropped));
        names.addAll(lastOf(inDoubt));
        for (String name : names) {
            ApiResponse opened =
                    api.postWithRetry(
                            "/required_collection",
                            collectionBody(name, Map.of("dim", 1, "drop_if_exists", true)));
            ApiResponse added = post("/add", name, rows());
            if (opened.status() != 200 || added.status() != 200) {
                problems.add(name + " cannot be re-created: " + opened + ", " + added);
            } else if (size(name) != ROWS) {
                problems.add(
                        name
                                + " was re-created and holds "
                                + size(name)
                                + " rows instead of "
                                + ROWS);
            }
        }
        return problems;
    }

    private boolean exists(String name) {
        return api.callWithRetry("/is_collection_exists", collectionBody(name, Map.of()))
                .get("exists")
                .booleanValue();
    }

    private int size(String name) throws IOException {
        return post("/collection_shape", name, Map.of())
                .orFail(name)
                .params()
                .at("/shape/0")
                .intValue();
    }

    private boolean succeeds(String path, String name, Map<String, ?> more) {
        try {
            return post(path, name, more).status() == 200;
        } catch (IOException killed) {
            return false;
        }
    }

    private ApiResponse post(String path, String name, Map<String, ?> more) throws IOException {
        return api.post(path, collectionBody(name, more));
    }

    private Map<String, Object> collectionBody(String name, Map<String, ?> more) {
        return RequestBodies.merge(
                Map.of("database_name", database, "collection_name", name), more);
    }

    private static Map<String, Object> rows() {
        return Map.of(
                "ids",
                IntStream.range(0, ROWS).boxed().toList(),
                "vectors",
                Collections.nCopies(ROWS, List.of(1.0)));
    }

    private static List<String> lastOf(List<String> names) {
        return names.subList(Math.max(0, names.size() - KEPT), names.size());
    }
}
