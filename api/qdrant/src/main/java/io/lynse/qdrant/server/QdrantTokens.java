package io.lynse.qdrant.server;

import static io.lynse.http.auth.TokenVerifier.invalid;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jwt.SignedJWT;

import io.lynse.config.settings.ApiKeys;
import io.lynse.http.auth.Allowance;
import io.lynse.http.auth.KeyQuota;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.auth.Permission;
import io.lynse.http.auth.Subject;
import io.lynse.http.auth.Token;
import io.lynse.http.auth.TokenVerifier;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.SeparatePort;
import io.lynse.http.token.TokenClaims;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Verifies Qdrant's tokens, which an application signs with a process key. They are valid only in
 * the Qdrant-compatible API, and reach only its database.
 */
final class QdrantTokens implements TokenVerifier {
    /** All tokens share this name in the usage and the audit log. */
    private static final String NAME = "(qdrant-token)";

    private static final Set<Access> READ = Set.of(Access.READ);
    private static final Set<Access> READ_WRITE = Set.of(Access.READ, Access.WRITE);

    private final List<MACVerifier> secrets = new ArrayList<>();
    private final String database;

    /**
     * @throws IllegalArgumentException if there is no key, or one is too short for HS256
     */
    QdrantTokens(ApiKeys keys, String database) {
        this.database = database;
        secrets.add(secret(Objects.requireNonNullElse(keys.own(), "")));
        keys.accepted().forEach(key -> secrets.add(secret(key)));
    }

    private static MACVerifier secret(String key) {
        try {
            return new MACVerifier(key.getBytes(StandardCharsets.UTF_8));
        } catch (JOSEException tooShort) {
            throw new IllegalArgumentException(
                    "--qdrant-jwt-rbac requires an --api-key of at least 32 bytes, which signs the"
                            + " tokens. The same applies to each of --accepted-api-keys.");
        }
    }

    @Override
    public boolean handles(@Nullable SeparatePort port, JWSHeader header) {
        return port instanceof QdrantPort && header.getAlgorithm().equals(JWSAlgorithm.HS256);
    }

    @Override
    public Token verify(SignedJWT token) {
        if (secrets.stream().noneMatch(secret -> isSignedWith(token, secret)))
            throw invalid("it is not signed with the API key");
        Map<String, Object> claims = token.getPayload().toJSONObject();
        if (claims == null) throw invalid("its payload is not a JSON object");
        // The application revokes such a token by deleting a point.
        if (claims.get("value_exists") != null)
            throw invalid("the claim value_exists is not supported; use a short expiry instead");
        Instant expiry = TokenClaims.expiry(claims, Instant.now());
        String user = TokenClaims.name(claims, "subject");
        if (user == null) user = TokenClaims.name(claims, "sub");
        var subject = new Subject(Objects.requireNonNullElse(user, ""));

        // Only an absent claim means full access. A null is more likely a mistake.
        Object access = claims.getOrDefault("access", "m");
        if (access instanceof List<?> entries) {
            Map<String, String> modes = modes(entries);
            return new Token.Rights(
                    subject,
                    expiry,
                    permissions(modes, Set.of("rw", "prw")),
                    permissions(modes, Set.of("rw")));
        }
        if (!"r".equals(access) && !"m".equals(access))
            throw invalid("the claim access must be \"r\", \"m\" or a list of collections");
        List<Permission> global =
                List.of(
                        permission(
                                "r".equals(access) ? READ : Set.of(Access.ADMIN),
                                KeyScope.ofDatabase(database)));
        return new Token.Rights(subject, expiry, global, global);
    }

    private static boolean isSignedWith(SignedJWT token, MACVerifier secret) {
        try {
            return token.verify(secret);
        } catch (JOSEException unsupported) {
            return false;
        }
    }

    /** Returns the mode of each collection. */
    private static Map<String, String> modes(List<?> entries) {
        var modes = new LinkedHashMap<String, String>();
        for (Object entry : entries) {
            if (!(entry instanceof Map<?, ?> members)
                    || !(members.get("collection") instanceof String collection)
                    || !(members.get("access") instanceof String mode)
                    || !mode.matches("r|rw|prw"))
                throw invalid(
                        "each entry of the claim access needs a collection, and the access \"r\","
                                + " \"rw\" or \"prw\"");
            members.forEach(QdrantTokens::refuseRestriction);
            if (modes.put(collection, mode) != null)
                throw invalid("the claim access lists a collection twice");
        }
        return modes;
    }

    /** Ignoring a restriction, such as {@code payload}, would widen the token. */
    private static void refuseRestriction(Object member, @Nullable Object value) {
        if (value == null || member.equals("collection") || member.equals("access")) return;
        throw invalid(
                "the restriction '%.50s' in the claim access is not supported".formatted(member));
    }

    /** The first permission exists even without collections, so that the token stays limited. */
    private List<Permission> permissions(Map<String, String> modes, Set<String> writingModes) {
        var permissions = new ArrayList<Permission>();
        for (KeyScope scope : KeyScope.ofCollections(database, named(modes, Set.of("r"))))
            permissions.add(permission(READ, scope));
        List<String> writable = named(modes, writingModes);
        if (writable.isEmpty()) return List.copyOf(permissions);
        for (KeyScope scope : KeyScope.ofCollections(database, writable))
            permissions.add(permission(READ_WRITE, scope));
        return List.copyOf(permissions);
    }

    private static List<String> named(Map<String, String> modes, Set<String> selected) {
        return modes.keySet().stream().filter(name -> selected.contains(modes.get(name))).toList();
    }

    private static Permission permission(Set<Access> roles, KeyScope scope) {
        return Permission.of(roles, new Allowance(NAME, scope, KeyQuota.NONE));
    }
}
