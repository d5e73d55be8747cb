package io.lynse.http.token;

import static io.lynse.http.auth.TokenVerifier.invalid;

import io.lynse.http.auth.Token;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Map;

/** Reads the claims that every kind of token shares. A malformed claim rejects the token. */
public final class TokenClaims {
    /** The limit of OpenID Connect. */
    private static final int NAME_LENGTH_MAX = 255;

    private static final long SECONDS_MAX = Instant.parse("9999-12-31T23:59:59Z").getEpochSecond();

    private TokenClaims() {}

    /** Checks {@code nbf}, and returns {@code exp}, or {@link Instant#MAX} if it is absent. */
    public static Instant expiry(Map<String, Object> payload, Instant now) {
        Instant start = time(payload, "nbf");
        if (start != null && start.isAfter(now.plus(Token.LEEWAY)))
            throw invalid("it is not valid before " + start);
        Instant end = time(payload, "exp");
        return end == null ? Instant.MAX : end;
    }

    /** Returns a claim that names the token's user in logs, or null if it is absent or empty. */
    public static @Nullable String name(Map<String, Object> payload, String claim) {
        Object value = payload.get(claim);
        if (value == null || value.equals("")) return null;
        if (value instanceof String name
                && name.length() <= NAME_LENGTH_MAX
                && name.chars().noneMatch(Character::isISOControl)) return name;
        throw invalid(
                "its claim %s must be text of at most %d characters, without control characters"
                        .formatted(claim, NAME_LENGTH_MAX));
    }

    private static @Nullable Instant time(Map<String, Object> payload, String claim) {
        return switch (payload.get(claim)) {
            case null -> null;
            case Number seconds ->
                    Instant.ofEpochSecond(Math.clamp((long) seconds.doubleValue(), 0, SECONDS_MAX));
            default -> throw invalid("its claim " + claim + " is not a number of seconds");
        };
    }
}
