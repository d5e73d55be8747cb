package io.lynse.http.auth;

import java.util.stream.Collectors;

/**
 * The {@code Authorization} header with which a standby forwards the request of a limited key or
 * token: {@code Scoped HASH ORIGINAL}.
 *
 * <p>The leader has its own keys file, in which the key can still be unlimited. It therefore
 * accepts the key only if the hash is that of the key's scope. An older leader rejects the scheme.
 */
final class ForwardedKey {
    private static final String SCHEME = "Scoped ";

    private ForwardedKey() {}

    static String wrap(KeyGrant grant, String authorization) {
        return SCHEME + NamedKeys.sha256(limits(grant)) + " " + authorization;
    }

    /** Returns the client's header from one with or without this scheme. */
    static String unwrap(String authorization) {
        if (!authorization.startsWith(SCHEME)) return authorization;
        return authorization.substring(authorization.indexOf(' ', SCHEME.length()) + 1);
    }

    /** Returns false if the header has this scheme, and the hash of other limits. */
    static boolean matches(String authorization, KeyGrant grant) {
        return !authorization.startsWith(SCHEME)
                || wrap(grant, unwrap(authorization)).equals(authorization);
    }

    /** Nodes of different releases compare the text of a single permission. */
    private static String limits(KeyGrant grant) {
        if (grant.permissions().size() == 1) return grant.permissions().getFirst().scope().text();
        return grant.permissions().stream()
                .map(each -> each.roles().stream().sorted().toList() + each.scope().text())
                .sorted()
                .collect(Collectors.joining("\n"));
    }
}
