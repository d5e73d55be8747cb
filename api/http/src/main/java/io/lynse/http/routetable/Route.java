package io.lynse.http.routetable;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The declaration of a route: its requests, the access that they require, and their treatment. */
public record Route(List<String> methods, RoutePath path, Access access, Set<Trait> traits) {

    public Route {
        methods = List.copyOf(methods);
        traits = Set.copyOf(traits);
        if (methods.isEmpty()) {
            throw new IllegalArgumentException("the route " + path.text() + " names no method");
        }
    }

    /**
     * Declares a route.
     *
     * @param path an exact path or a template, as for {@link RoutePath#of}
     */
    public static Route of(List<String> methods, String path, Access access, Trait... traits) {
        return new Route(methods, RoutePath.of(path), access, Set.of(traits));
    }

    public static Route get(String path, Access access, Trait... traits) {
        return of(List.of("GET"), path, access, traits);
    }

    public static Route post(String path, Access access, Trait... traits) {
        return of(List.of("POST"), path, access, traits);
    }

    /** Returns this route with one more trait. */
    public Route with(Trait trait) {
        Set<Trait> all = EnumSet.of(trait);
        all.addAll(traits);
        return new Route(methods, path, access, all);
    }

    /** GET implies HEAD, which runs the same handler and reveals part of the result in headers. */
    public boolean accepts(String method) {
        return methods.contains(method)
                || (method.equals("HEAD") && methods.contains("GET"))
                || traits.contains(Trait.ALL_METHODS);
    }

    /** Returns whether a request can match both routes, and they would treat it differently. */
    boolean conflictsWith(Route other) {
        return path.overlaps(other.path)
                && (methods.stream().anyMatch(other::accepts)
                        || other.methods.stream().anyMatch(this::accepts))
                && (access != other.access || !traits.equals(other.traits));
    }

    @Override
    public String toString() {
        return String.join("|", methods) + " " + path.text();
    }
}
