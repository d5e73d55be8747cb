package io.lynse.http.routetable;

import jakarta.servlet.ServletRequest;

import java.util.Set;

/**
 * What the route table says about a request.
 *
 * @param path the request path before decoding
 * @param declared whether a route has the request's method and path
 */
public record RouteMatch(String path, boolean declared, Access access, Set<Trait> traits) {

    static final String ATTRIBUTE = RouteMatch.class.getName();

    private static final RouteMatch UNKNOWN = new RouteMatch("", false, Access.ADMIN, Set.of());

    /** Returns the match of a request. Before the outermost filter, every route is unknown. */
    public static RouteMatch of(ServletRequest request) {
        return request.getAttribute(ATTRIBUTE) instanceof RouteMatch match ? match : UNKNOWN;
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Returns whether the route reads stored data, and not only the state of the cluster. */
    public boolean isQuery() {
        if (has(Trait.LOAD_CONTROL)) return false;
        return (access == Access.READ && has(Trait.SCOPED)) || has(Trait.COUNTS_AS_LOG_QUERY);
    }
}
