package io.lynse.tests.released;

import io.lynse.http.routetable.Route;
import io.lynse.http.routetable.RoutePath;
import io.lynse.http.routetable.RouteSource;
import io.lynse.tests.inprocess.Server;

import org.springframework.web.context.WebApplicationContext;
import org.springframework.web.servlet.mvc.method.RequestMappingInfoHandlerMapping;

import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Lists the routes and metrics of a running server, in the format of the pinned lists. */
final class ServerInterfaces {

    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

    private ServerInterfaces() {}

    /**
     * Returns {@code name} for each of the product's metrics, and {@code name{label}} for each of
     * their labels.
     */
    static Set<String> metricNames(Server server) throws IOException {
        var names = new TreeSet<String>();
        for (String line : server.series()) {
            names.add(Server.nameOf(line));
            LABEL.matcher(line)
                    .results()
                    .forEach(label -> names.add(Server.nameOf(line) + "{" + label.group(1) + "}"));
        }
        return names;
    }

    /**
     * Returns {@code METHOD /path} for each route. The servlets other than the dispatcher accept
     * only POST. Routes that match a regular expression are omitted, because its text may change.
     */
    static Set<String> routes(Server server) {
        var routes = new TreeSet<String>();
        for (var mapping :
                server.context().getBeansOfType(RequestMappingInfoHandlerMapping.class).values()) {
            for (var route : mapping.getHandlerMethods().keySet()) {
                for (var method : route.getMethodsCondition().getMethods()) {
                    route.getPatternValues().forEach(path -> routes.add(method + " " + path));
                }
            }
        }
        if (server.context() instanceof WebApplicationContext web
                && web.getServletContext() != null) {
            web.getServletContext().getServletRegistrations().values().stream()
                    .flatMap(servlet -> servlet.getMappings().stream())
                    .filter(path -> !path.equals("/"))
                    .forEach(path -> routes.add("POST " + path));
        }
        // The routes of log shippers and log queries have no annotated handlers.
        for (RouteSource source : server.context().getBeansOfType(RouteSource.class).values()) {
            for (Route route : source.routes()) {
                if (route.path() instanceof RoutePath.Regex) continue;
                route.methods().forEach(method -> routes.add(method + " " + route.path().text()));
            }
        }
        return routes;
    }
}
