package io.lynse.http.auth;

import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jwt.SignedJWT;

import io.lynse.http.error.HttpRejection;
import io.lynse.http.routetable.SeparatePort;

import org.jspecify.annotations.Nullable;

/** Verifies one kind of token. Each bean of this type is a source of grants. Thread-safe. */
public interface TokenVerifier {

    /**
     * Returns whether this verifier decides on a token. The first such bean does.
     *
     * @param port null for the HTTP port
     */
    boolean handles(@Nullable SeparatePort port, JWSHeader header);

    /**
     * Checks the signature and the claims. The caller checks the expiry on each use.
     *
     * @throws HttpRejection from {@link #invalid}, or with status 503 if the signing key is
     *     unavailable
     */
    Token verify(SignedJWT token);

    /**
     * Returns the error for a token that grants nothing.
     *
     * @param reason a clause that repeats no secret
     */
    static HttpRejection invalid(String reason) {
        return Authenticator.unauthorized("The token is invalid: " + reason + ".");
    }
}
