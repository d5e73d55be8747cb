package io.lynse.tests.access;

import static io.lynse.tests.access.Credential.unusable;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.PlainObject;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One example of each kind of credential. */
final class Credentials {
    static final String READ = "read-key-0123456789";
    static final String WRITE = "write-key-0123456789";
    static final String ADMIN = "admin-key-0123456789";
    static final String NODE = "node-key-0123456789-0123456789-0123456789";

    /** Has the access of the group {@code team}. */
    static final String TEAM = "team-key-0123456789";

    /** Has the access of the group {@code guests}. */
    static final String GUEST = "guest-key-0123456789";

    private static final String DATA_ROLES = "read write admin";
    private static final String ALL_ROLES = "any monitor " + DATA_ROLES;

    static final String KEYS_FILE =
            """
            app        read    read-key#
            shipper    write   write-key#
            operator   admin   admin-key#
            prometheus monitor monitor-key#
            expired    admin   expired-key# expires=2020-01-01
            expiring   read    expiring-key# expires=2999-01-01T00:00:00+02:00
            proxy      admin   gateway-key# gateway
            team-key   admin   team-key#  databases=own streams=own lookups=own queries=own
            guest-key  read    guest-key# databases=shared streams=shared lookups=shared queries=shared
            operators  admin   oidc group=operators
            watchers   monitor oidc group=watchers
            former     admin   oidc group=former expires=2020-01-01
            team       admin   oidc group=/a%20team databases=own streams=own lookups=own queries=own
            guests     read    oidc group=guests databases=shared streams=shared lookups=shared queries=shared
            """
                    .replace("#", "-0123456789");

    private Credentials() {}

    /** Returns no key, a wrong key, each role on all data, and last the process key. */
    static List<Credential> plainKeys() {
        return List.of(
                unusable("no key", "", 401),
                unusable("wrong key", "wrong-key-0123456789", 401),
                Credential.of("read key", READ, "any monitor read", ""),
                Credential.of("write key", WRITE, "any write", ""),
                Credential.of("admin key", ADMIN, ALL_ROLES, ""),
                Credential.of("process key", NODE, ALL_ROLES + " node", ""));
    }

    static List<Credential> all(TestProvider provider) throws JOSEException {
        var all = new ArrayList<>(plainKeys());
        all.addAll(otherKeys());
        all.addAll(oidcTokens(provider));
        all.addAll(qdrantTokens());
        return all;
    }

    private static List<Credential> otherKeys() {
        String gateway = "gateway-key-0123456789";
        return List.of(
                Credential.of("monitor key", "monitor-key-0123456789", "monitor", ""),
                Credential.of("limited key", TEAM, "", DATA_ROLES),
                Credential.of("expiring key", "expiring-key-0123456789", "any monitor read", ""),
                unusable("expired key", "expired-key-0123456789", 401),
                unusable("name of a group", "group=operators", 401),
                unusable("gateway without a tenant", gateway, 403),
                Credential.of("gateway", gateway, "", DATA_ROLES)
                        .withHeader("X-Scope-OrgID", "own"));
    }

    private static List<Credential> oidcTokens(TestProvider provider) throws JOSEException {
        Map<String, Object> valid = provider.claims("ann", "operators");
        return List.of(
                Credential.of("operator's token", provider.sign(valid), ALL_ROLES, ""),
                Credential.of(
                        "token with mixed rights",
                        provider.token("ben", "/a team", "guests", "watchers", "unknown"),
                        "monitor",
                        "read write admin"),
                unusable("token without groups", provider.token("cy"), 403),
                unusable("token of an expired group", provider.token("cy", "former"), 403),
                unusable("expired token", provider.sign(with(valid, "exp", ago(120))), 401),
                unusable("unsigned token", unsigned(valid), 401),
                unusable("wrongly signed token", provider.signWithForeignKey(valid), 401),
                unusable(
                        "token signed with the public key", provider.signWithPublicKey(valid), 401),
                unusable("token for another audience", provider.sign(with(valid, "aud", "x")), 401),
                unusable(
                        "token of another issuer",
                        provider.sign(with(valid, "iss", provider.issuer() + "2")),
                        401));
    }

    private static List<Credential> qdrantTokens() {
        return List.of(
                Credential.of("Qdrant's full token", qdrant(Map.of()), "", DATA_ROLES).forQdrant(),
                Credential.of("Qdrant's read token", qdrant(Map.of("access", "r")), "", "read")
                        .forQdrant(),
                Credential.of("Qdrant's mixed token", mixedQdrantToken(), "", "read write")
                        .forQdrant(),
                Credential.of(
                                "Qdrant's empty token",
                                qdrant(Map.of("access", List.of())),
                                "",
                                "read")
                        .forQdrant(),
                unusable("Qdrant's expired token", qdrant(Map.of("exp", ago(120))), 401),
                unusable(
                        "Qdrant's token signed with a named key",
                        TestProvider.signWithSecret(ADMIN + ADMIN, Map.of()),
                        401));
    }

    /**
     * Has {@code rw} on {@code own}, {@code prw} on {@code points} and {@code r} on {@code shared}.
     */
    static String mixedQdrantToken() {
        return qdrant(
                Map.of(
                        "access",
                        List.of(
                                Map.of("collection", "own", "access", "rw"),
                                Map.of("collection", "points", "access", "prw"),
                                Map.of("collection", "shared", "access", "r"),
                                Map.of("collection", "*", "access", "rw"))));
    }

    static String qdrant(Map<String, Object> claims) {
        return TestProvider.signWithSecret(NODE, claims);
    }

    static Map<String, Object> with(Map<String, Object> map, String name, Object value) {
        var copy = new HashMap<>(map);
        copy.put(name, value);
        return copy;
    }

    static long ago(long seconds) {
        return Instant.now().getEpochSecond() - seconds;
    }

    private static String unsigned(Map<String, Object> claims) {
        return new PlainObject(new Payload(claims)).serialize();
    }
}
