package io.lynse.tests.inprocess;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.ApiResponse;

import org.springframework.web.context.WebApplicationContext;
import org.springframework.web.servlet.mvc.method.RequestMappingInfoHandlerMapping;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Discovers the controller and servlet routes of a running server. */
public final class LiveRoutes {

    private LiveRoutes() {}

    /** Returns the routes in the form of {@link #route}, apart from the shipper protocols. */
    public static Set<String> of(Server server) throws IOException {
        Set<String> routes = controllerRoutes(server);
        routes.addAll(servletRoutes(server));
        return routes;
    }

    private static Set<String> controllerRoutes(Server server) {
        var routes = new TreeSet<String>();
        for (var mapping :
                server.context().getBeansOfType(RequestMappingInfoHandlerMapping.class).values()) {
            for (var info : mapping.getHandlerMethods().keySet()) {
                assertThat(info.getMethodsCondition().getMethods()).as("%s", info).isNotEmpty();
                for (var method : info.getMethodsCondition().getMethods()) {
                    info.getPatternValues().forEach(path -> routes.add(route(method.name(), path)));
                }
            }
        }
        return routes;
    }

    /** A servlet does not declare its methods, so each method is probed. */
    private static Set<String> servletRoutes(Server server) throws IOException {
        var context = ((WebApplicationContext) server.context()).getServletContext();
        var routes = new TreeSet<String>();
        for (var servlet : Objects.requireNonNull(context).getServletRegistrations().values()) {
            for (String mapping : servlet.getMappings()) {
                if (mapping.equals("/")) continue;
                if (mapping.startsWith("/internal/")) {
                    routes.add(route("POST", mapping));
                    continue;
                }
                List<String> paths =
                        mapping.equals("/api/v1/fields/*")
                                ? List.of("/api/v1/fields", "/api/v1/fields/{name}/values")
                                : List.of(mapping);
                assertThat(paths).noneMatch(path -> path.contains("*"));
                for (String path : paths) {
                    for (String method : List.of("GET", "POST", "PUT", "DELETE")) {
                        if (serves(server, method, path)) routes.add(route(method, path));
                    }
                }
            }
        }
        return routes;
    }

    /** The invalid count makes a live tail fail instead of streaming. */
    public static boolean serves(Server server, String method, String path) throws IOException {
        String target = path.replaceAll("\\{\\w+}", "x") + "?count=invalid";
        ApiResponse response = server.api().send(method, target, Map.of(), new byte[0]);
        return response.status() != 404;
    }

    /** Returns {@code METHOD /path}, without the names of path variables. */
    public static String route(String method, String path) {
        return method + " " + path.replaceAll("\\{\\w+}", "{}");
    }
}
