package io.lynse.http.routetable;

import java.util.Set;
import java.util.function.Predicate;

/** Adds traits to every request for some paths, whether or not a route has the path. */
public record PathGroup(Predicate<String> paths, Set<Trait> traits) {

    public static PathGroup of(Predicate<String> paths, Trait... traits) {
        return new PathGroup(paths, Set.of(traits));
    }

    public static PathGroup under(String prefix, Trait... traits) {
        return of(path -> path.startsWith(prefix), traits);
    }
}
