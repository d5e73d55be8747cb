package io.lynse.http.auth;

/**
 * The quotas of one line of the keys file, and the data to which they apply.
 *
 * @param name the line's name, which usage is charged to
 * @param scope all data of the line, even if a request may reach less
 */
public record Allowance(String name, KeyScope scope, KeyQuota quota) {}
