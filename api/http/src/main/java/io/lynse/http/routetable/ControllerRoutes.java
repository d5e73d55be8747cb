package io.lynse.http.routetable;

import org.springframework.web.servlet.mvc.method.RequestMappingInfo;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

import java.util.ArrayList;
import java.util.List;

/** Reads the routes of controllers from their Spring mappings and {@link RoutePolicy}. */
public final class ControllerRoutes {

    private ControllerRoutes() {}

    /**
     * Returns the routes of all handlers.
     *
     * @throws IllegalStateException if a handler has no {@link RoutePolicy}
     */
    public static RouteSource of(RequestMappingHandlerMapping mapping) {
        var routes = new ArrayList<Route>();
        for (var handler : mapping.getHandlerMethods().entrySet()) {
            List<String> methods = methods(handler.getKey());
            RoutePolicy policy = handler.getValue().getMethodAnnotation(RoutePolicy.class);
            for (String path : handler.getKey().getPatternValues()) {
                if (policy == null) {
                    throw new IllegalStateException(
                            "the route %s %s declares no role; add @RoutePolicy to %s"
                                    .formatted(
                                            String.join("|", methods), path, handler.getValue()));
                }
                routes.add(Route.of(methods, path, policy.access(), policy.traits()));
            }
        }
        return () -> routes;
    }

    static List<String> methods(RequestMappingInfo mapping) {
        return mapping.getMethodsCondition().getMethods().stream().map(Enum::name).toList();
    }
}
