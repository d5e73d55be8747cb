package io.lynse.http.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.http.routetable.Access;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A caller, as one process describes it to another. The text contains no credential, so the
 * receiver needs neither the keys file nor the provider.
 *
 * <p>Release 0.6.0 reads {@code ROLES ADDRESS NAME}, or {@code ROLES;ADDRESS;NAME;LISTS} for a
 * limited key. A caller that needs more gets a text without spaces and semicolons, which that
 * release rejects: URL-encoded fields, separated by {@code |}. These are the version 2, the
 * address, the kind of credential and the subject, and then for each permission its roles, scope,
 * name, the scope of its allowance, and its quotas.
 */
record Delegation(KeyGrant grant, String address) {
    private static final String VERSION = "2|";
    private static final int HEADER_FIELDS = 4;
    private static final int PERMISSION_FIELDS = 5;

    /** The process that received the request has enforced these. */
    private static final Set<KeyQuota.Kind> LOCAL_QUOTAS =
            Set.of(
                    KeyQuota.Kind.REQUESTS_PER_SECOND,
                    KeyQuota.Kind.CONCURRENT_QUERIES,
                    KeyQuota.Kind.INGEST_BYTES_PER_SECOND);

    String text() {
        Permission first = grant.permissions().getFirst();
        if (grant.subject() != null
                || grant.permissions().size() > 1
                || !LOCAL_QUOTAS.containsAll(first.allowance().quota().limits().keySet()))
            return fullText();
        String text = text(first.roles()) + " " + address + " " + first.name();
        // Release 0.3.0 would ignore the scope, but it rejects a text without spaces.
        return first.scope().isLimited()
                ? (text + " " + first.scope().text()).replace(' ', ';')
                : text;
    }

    private String fullText() {
        Subject subject = grant.subject();
        var fields = new ArrayList<String>();
        fields.add(address);
        fields.add(subject == null ? "key" : grant.gateway() ? "gateway" : "token");
        fields.add(subject == null ? "" : subject.id());
        for (Permission permission : grant.permissions()) {
            Allowance allowance = permission.allowance();
            fields.add(text(permission.roles()));
            fields.add(permission.scope().text());
            fields.add(allowance.name());
            fields.add(allowance.scope().text());
            fields.add(String.join(" ", KeyLine.quotaWords(allowance.quota())));
        }
        return fields.stream()
                .map(field -> URLEncoder.encode(field, UTF_8))
                .collect(Collectors.joining("|", VERSION, ""));
    }

    /**
     * Parses the result of {@link #text}.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    static Delegation parse(String text) {
        if (text.startsWith(VERSION)) return parseFull(text);
        String[] parts = text.replace(';', ' ').split(" ", 4);
        if (parts.length < 3)
            throw new IllegalArgumentException("expected roles, an address and a name");
        KeyScope scope = KeyScope.parse(parts.length > 3 ? parts[3] : "");
        var allowance = new Allowance(parts[2], scope, KeyQuota.NONE);
        return new Delegation(
                new KeyGrant(new Permission(roles(parts[0]), scope, allowance)), parts[1]);
    }

    private static Delegation parseFull(String text) {
        List<String> fields =
                Stream.of(text.split("\\|", -1))
                        .map(each -> URLDecoder.decode(each, UTF_8))
                        .toList();
        if (fields.size() % PERMISSION_FIELDS != HEADER_FIELDS)
            throw new IllegalArgumentException("a field is missing");
        var permissions = new ArrayList<Permission>();
        for (int i = HEADER_FIELDS; i < fields.size(); i += PERMISSION_FIELDS) {
            var allowance =
                    new Allowance(
                            fields.get(i + 2),
                            KeyScope.parse(fields.get(i + 3)),
                            KeyQuota.parse(List.of(fields.get(i + 4).split(" ", -1))));
            permissions.add(
                    new Permission(
                            roles(fields.get(i)), KeyScope.parse(fields.get(i + 1)), allowance));
        }
        String kind = fields.get(2);
        Subject subject = kind.equals("key") ? null : new Subject(fields.get(3));
        return new Delegation(
                new KeyGrant(permissions, subject, KeyGrant.NO_EXPIRY, kind.equals("gateway")),
                fields.get(1));
    }

    private static String text(Set<Access> roles) {
        return roles.stream().sorted().map(Access::name).collect(Collectors.joining(","));
    }

    /** Skips the roles of a later release. */
    private static Set<Access> roles(String text) {
        List<String> names = List.of(text.split(",", -1));
        var roles = EnumSet.allOf(Access.class);
        roles.removeIf(role -> !names.contains(role.name()));
        return roles;
    }
}
