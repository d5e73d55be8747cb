package io.lynse.http.auth;

import io.lynse.http.routetable.Access;

import java.util.EnumSet;
import java.util.Set;

/** The name of a key and the access that the key grants. Does not contain the key. */
record KeyGrant(String name, Set<Access> granted, KeyScope scope, KeyQuota quota) {

    // A name in the keys file cannot contain parentheses, so these names are unambiguous.
    static final KeyGrant PROCESS_KEY = new KeyGrant("(api-key)", EnumSet.allOf(Access.class));
    static final KeyGrant OPEN_SERVER = new KeyGrant("(none)", EnumSet.allOf(Access.class));
    static final KeyGrant NO_KEY = new KeyGrant("(none)", Set.of(Access.PUBLIC));
    static final KeyGrant WRONG_KEY = new KeyGrant("(invalid)", Set.of(Access.PUBLIC));

    KeyGrant {
        granted = Set.copyOf(granted);
    }

    private KeyGrant(String name, Set<Access> granted) {
        this(name, granted, KeyScope.UNLIMITED, KeyQuota.NONE);
    }

    /** Returns the grant of a key from the keys file. */
    static KeyGrant ofRoles(String name, Set<Access> roles) {
        var granted = EnumSet.of(Access.PUBLIC, Access.ANY);
        granted.addAll(roles);
        if (roles.contains(Access.ADMIN)) granted.addAll(Set.of(Access.READ, Access.WRITE));
        return new KeyGrant(name, granted);
    }

    KeyGrant withScope(KeyScope limits) {
        return new KeyGrant(name, granted, limits, quota);
    }

    KeyGrant withQuota(KeyQuota limits) {
        return new KeyGrant(name, granted, scope, limits);
    }

    /** Returns whether this grant allows everything that another allows. Quotas do not count. */
    boolean covers(KeyGrant other) {
        return granted.containsAll(other.granted) && scope.covers(other.scope);
    }

    boolean allows(Access access) {
        return granted.contains(access);
    }
}
