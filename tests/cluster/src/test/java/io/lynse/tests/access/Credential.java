package io.lynse.tests.access;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * A key or a token, and the access that it must have. The access has the names of {@link
 * RequiredAccess}.
 *
 * @param secret empty to send no header
 * @param onAllData the access that is not limited to some data
 * @param onSomeData includes the former
 * @param unusableStatus the status on a route that needs a key, or 0 for a usable credential
 * @param onlyForQdrant whether other ports must treat the credential as an unknown one
 */
record Credential(
        String name,
        String secret,
        Map<String, String> headers,
        Set<String> onAllData,
        Set<String> onSomeData,
        int unusableStatus,
        boolean onlyForQdrant) {

    /** Each list has names separated by spaces. */
    static Credential of(String name, String secret, String onAllData, String onSomeData) {
        Set<String> all = Set.of(("public " + onAllData).split(" "));
        var some = new HashSet<>(all);
        some.addAll(Set.of(("any " + onSomeData).split(" ")));
        return new Credential(name, secret, Map.of(), all, some, 0, false);
    }

    static Credential unusable(String name, String secret, int status) {
        return new Credential(
                name, secret, Map.of(), Set.of("public"), Set.of("public"), status, false);
    }

    Credential withHeader(String header, String value) {
        return new Credential(
                name,
                secret,
                Map.of(header, value),
                onAllData,
                onSomeData,
                unusableStatus,
                onlyForQdrant);
    }

    Credential forQdrant() {
        return new Credential(name, secret, headers, onAllData, onSomeData, unusableStatus, true);
    }

    /**
     * Returns the status with which a route must refuse this credential, or 0 if the request must
     * reach the handler.
     *
     * @param scoped whether the route limits a request to the credential's data
     */
    int refusal(String access, boolean scoped, boolean isQdrantPort) {
        if (access.equals("public")) return 0;
        if (onlyForQdrant && !isQdrantPort) return 401;
        if (unusableStatus != 0) return unusableStatus;
        return (scoped ? onSomeData : onAllData).contains(access) ? 0 : 403;
    }
}
