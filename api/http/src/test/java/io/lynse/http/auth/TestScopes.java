package io.lynse.http.auth;

/** Gives the tests of other packages the parser of scopes. */
public final class TestScopes {
    private TestScopes() {}

    public static KeyScope parse(String text) {
        return KeyScope.parse(text);
    }
}
