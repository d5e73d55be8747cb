package io.lynse.http.auth;

/** Callers for tests that run a route's code without a server. */
public final class TestCallers {
    private TestCallers() {}

    public static ScopedValue.Carrier unrestricted() {
        return ScopedValue.where(Caller.CURRENT, new Caller(KeyGrant.PROCESS_KEY, "::1"));
    }
}
