package io.lynse.http.routetable;

import java.util.List;

/** A bean, of any module, that declares routes of the HTTP port that no controller serves. */
public interface RouteSource {

    List<Route> routes();

    default List<PathGroup> groups() {
        return List.of();
    }
}
