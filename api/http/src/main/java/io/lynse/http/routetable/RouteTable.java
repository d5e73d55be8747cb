package io.lynse.http.routetable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the route of a request. A request without a route requires {@code admin}. Immutable.
 *
 * <p>Paths are compared before decoding, so another spelling of a path has no route. A request for
 * an exact route costs one hash lookup. Any other request tries the variable paths in their order.
 * A request with the wrong method for an exact path keeps the traits of that path, but not its
 * access.
 */
public final class RouteTable {

    private record ExactRoute(Route route, RouteMatch match) {}

    private final Map<String, List<ExactRoute>> exact = new HashMap<>();
    private final List<Route> variable = new ArrayList<>();
    private final List<PathGroup> groups;

    /**
     * Creates the table.
     *
     * @throws IllegalArgumentException if two routes match the same request and differ in access or
     *     traits, because an encoded path could then match one and be served by the other
     */
    public RouteTable(List<Route> routes, List<PathGroup> groups) {
        this.groups = List.copyOf(groups);
        for (int i = 0; i < routes.size(); i++) {
            Route route = routes.get(i);
            for (Route earlier : routes.subList(0, i)) {
                if (earlier.conflictsWith(route)) {
                    throw new IllegalArgumentException(
                            "the routes %s and %s overlap, and must have the same access and traits"
                                    .formatted(earlier, route));
                }
            }
            if (route.path() instanceof RoutePath.Exact(String path)) {
                exact.computeIfAbsent(path, _ -> new ArrayList<>())
                        .add(new ExactRoute(route, match(path, route, List.of())));
            } else {
                variable.add(route);
            }
        }
    }

    /**
     * Returns the match of a request.
     *
     * @param path the request path before decoding, without the query
     */
    public RouteMatch find(String method, String path) {
        List<ExactRoute> samePath = exact.getOrDefault(path, List.of());
        for (ExactRoute candidate : samePath) {
            if (candidate.route().accepts(method)) return candidate.match();
        }
        for (Route route : variable) {
            if (route.accepts(method) && route.path().matches(path)) {
                return match(path, route, samePath);
            }
        }
        return match(path, null, samePath);
    }

    /** Returns all routes. */
    public List<Route> routes() {
        return Stream.concat(
                        exact.values().stream().flatMap(List::stream).map(ExactRoute::route),
                        variable.stream())
                .toList();
    }

    /** Returns whether a route, with any method, has exactly this path. */
    public boolean hasExactPath(String path) {
        return exact.containsKey(path);
    }

    /** Returns whether a route's declared path is the given path or lies below it. */
    boolean hasRouteUnder(String path) {
        return hasExactPath(path)
                || Stream.concat(
                                exact.keySet().stream(),
                                variable.stream().map(route -> route.path().text()))
                        .anyMatch(declared -> declared.startsWith(path + "/"));
    }

    private RouteMatch match(String path, @Nullable Route route, List<ExactRoute> otherMethods) {
        Set<Trait> traits = EnumSet.noneOf(Trait.class);

        for (ExactRoute other : otherMethods) traits.addAll(other.route().traits());
        for (PathGroup group : groups) {
            if (group.paths().test(path)) traits.addAll(group.traits());
        }
        // Like the access, this trait comes only from the request's own route.
        traits.remove(Trait.SCOPED);
        if (route != null) traits.addAll(route.traits());
        Access access = route == null ? Access.ADMIN : route.access();
        return new RouteMatch(path, route != null, access, Collections.unmodifiableSet(traits));
    }
}
