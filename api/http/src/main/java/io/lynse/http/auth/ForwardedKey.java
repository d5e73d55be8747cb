package io.lynse.http.auth;

import java.util.function.Function;

/**
 * The {@code Authorization} header with which a standby forwards the request of a limited key:
 * {@code Scoped HASH ORIGINAL}.
 *
 * <p>The leader has its own keys file, in which the key can still be unlimited. It therefore
 * accepts the key only if the hash is that of the key's scope. An older leader rejects the scheme.
 */
final class ForwardedKey {
    private static final String SCHEME = "Scoped ";

    private ForwardedKey() {}

    static String wrap(KeyScope scope, String authorization) {
        return SCHEME + NamedKeys.sha256(scope.text()) + " " + authorization;
    }

    /** Returns the grant of a header with or without this scheme. */
    static KeyGrant authenticate(String authorization, Function<String, KeyGrant> grants) {
        if (!authorization.startsWith(SCHEME)) return grants.apply(authorization);
        String original = authorization.substring(authorization.indexOf(' ', SCHEME.length()) + 1);
        KeyGrant grant = grants.apply(original);
        return wrap(grant.scope(), original).equals(authorization) ? grant : KeyGrant.WRONG_KEY;
    }
}
