package io.lynse.http.running;

import io.lynse.http.auth.Revocation;

import java.util.function.Supplier;

/** Runs code as the query filter would, without a server. */
public final class TestQueries {

    private TestQueries() {}

    public static <T> T runAs(String key, Supplier<T> query) {
        var running =
                new RunningQuery(
                        key, null, Revocation.NEVER, "127.0.0.1", "/test", () -> false, _ -> {});
        return ScopedValue.where(RunningQuery.CURRENT, running).call(query::get);
    }
}
