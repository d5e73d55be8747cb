package io.lynse.http.auth;

import io.lynse.http.routetable.Access;

import java.util.EnumSet;
import java.util.Set;

/**
 * Roles on some data. A key has one permission. A token has one for each of its groups, or for each
 * kind of access that it lists.
 *
 * @param roles includes the roles that others imply
 */
public record Permission(Set<Access> roles, KeyScope scope, Allowance allowance) {

    public Permission {
        roles = Set.copyOf(roles);
    }

    /** Returns the permission of a client, which is never {@link Access#NODE}. */
    public static Permission of(Set<Access> roles, Allowance allowance) {
        var granted = EnumSet.of(Access.PUBLIC, Access.ANY);
        granted.addAll(roles);
        granted.remove(Access.NODE);
        if (granted.contains(Access.ADMIN)) granted.addAll(Set.of(Access.READ, Access.WRITE));
        if (granted.contains(Access.READ)) granted.add(Access.MONITOR);
        return new Permission(granted, allowance.scope(), allowance);
    }

    /** Returns a permission that has exactly these roles, and neither limits nor quotas. */
    static Permission unlimited(String name, Set<Access> roles) {
        return new Permission(
                roles, KeyScope.UNLIMITED, new Allowance(name, KeyScope.UNLIMITED, KeyQuota.NONE));
    }

    String name() {
        return allowance.name();
    }

    Permission withScope(KeyScope narrower) {
        return new Permission(roles, narrower, allowance);
    }

    /** A route that is open to every key shows no data to the role {@code monitor}. */
    KeyScope scopeFor(Set<Access> required) {
        boolean onlyMonitors =
                roles.contains(Access.MONITOR)
                        && !roles.contains(Access.READ)
                        && !roles.contains(Access.WRITE);
        return onlyMonitors && required.contains(Access.ANY) ? KeyScope.NOTHING : scope;
    }

    /** Returns whether this permission allows everything that another allows. */
    boolean covers(Permission other) {
        return roles.containsAll(other.roles) && scope.covers(other.scope);
    }
}
