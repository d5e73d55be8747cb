package io.lynse.http.auth;

import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jwt.SignedJWT;

import io.lynse.http.routetable.SeparatePort;

import org.jspecify.annotations.Nullable;

import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;

/**
 * Passes a token to its verifier, and caches the result, because a signature check costs a large
 * part of a short search. The cache has a fixed number of slots, and holds only hashes of tokens. A
 * token that loses its slot is verified again. Thread-safe.
 */
final class VerifiedTokens {
    static final int SLOTS = 1024;

    /** Limits how long a token is accepted after its signing key was withdrawn. */
    static final Duration REUSE = Duration.ofMinutes(1);

    /** Limits the size of a slot. */
    private static final int CACHED_LENGTH_MAX = 8192;

    private record Entry(
            String hash, JWSHeader header, TokenVerifier verifier, Token token, long nanos) {}

    private final List<TokenVerifier> verifiers;
    private final LongSupplier nanoClock;
    private final AtomicReferenceArray<@Nullable Entry> slots = new AtomicReferenceArray<>(SLOTS);

    VerifiedTokens(List<TokenVerifier> verifiers, LongSupplier nanoClock) {
        this.verifiers = List.copyOf(verifiers);
        this.nanoClock = nanoClock;
    }

    /**
     * Returns the content of a token, or null if the text is no token that this port accepts.
     *
     * @param hash the SHA-256 of the text
     * @throws io.lynse.http.error.HttpRejection if the verifier rejects the token
     */
    @Nullable Token verify(String text, String hash, @Nullable SeparatePort port) {
        if (verifiers.isEmpty()) return null;
        int slot = Math.floorMod(hash.hashCode(), SLOTS);
        long now = nanoClock.getAsLong();
        Entry cached = slots.get(slot);
        if (cached != null
                && cached.hash().equals(hash)
                && now - cached.nanos() < REUSE.toNanos()
                && cached.verifier().equals(verifierOf(port, cached.header())))
            return cached.token();

        SignedJWT signed = parse(text);
        if (signed == null) return null;
        TokenVerifier verifier = verifierOf(port, signed.getHeader());
        if (verifier == null) return null;
        Token token = verifier.verify(signed);
        if (text.length() <= CACHED_LENGTH_MAX)
            slots.set(slot, new Entry(hash, signed.getHeader(), verifier, token, now));
        return token;
    }

    private @Nullable TokenVerifier verifierOf(@Nullable SeparatePort port, JWSHeader header) {
        for (TokenVerifier verifier : verifiers) {
            if (verifier.handles(port, header)) return verifier;
        }
        return null;
    }

    /** An unsigned or encrypted token does not parse. Some malformed headers fail unchecked. */
    private static @Nullable SignedJWT parse(String text) {
        try {
            return SignedJWT.parse(text);
        } catch (ParseException | RuntimeException notSigned) {
            return null;
        }
    }
}
