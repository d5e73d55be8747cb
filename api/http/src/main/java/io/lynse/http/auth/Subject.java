package io.lynse.http.auth;

/**
 * The user of a credential that many share: the holder of a token, or the tenant of a gateway.
 *
 * @param id identifies the user in the audit log, and owns the user's running queries; empty if a
 *     token names no user
 * @param displayName only for display, because it need not be unique
 */
public record Subject(String id, String displayName) {
    public Subject(String id) {
        this(id, id);
    }
}
