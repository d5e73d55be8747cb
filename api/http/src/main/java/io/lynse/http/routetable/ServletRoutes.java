package io.lynse.http.routetable;

import jakarta.servlet.ServletContext;
import jakarta.servlet.http.HttpServlet;

import org.springframework.boot.web.servlet.ServletContextInitializer;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A bean that registers servlets, which bypass Spring's dispatcher, and declares their routes. */
public final class ServletRoutes implements RouteSource, ServletContextInitializer {

    private final Map<String, HttpServlet> servlets = new LinkedHashMap<>();
    private final List<Route> routes = new ArrayList<>();

    /** Adds the servlet of a route with an exact path. */
    public void add(Route route, HttpServlet servlet) {
        add(route.path().text(), List.of(route), servlet);
    }

    /**
     * Adds a servlet with several routes.
     *
     * @param mapping a servlet mapping, such as {@code /fields/*}
     */
    public void add(String mapping, List<Route> served, HttpServlet servlet) {
        servlets.put(mapping, servlet);
        routes.addAll(served);
    }

    public List<String> mappings() {
        return List.copyOf(servlets.keySet());
    }

    @Override
    public List<Route> routes() {
        return List.copyOf(routes);
    }

    @Override
    public void onStartup(ServletContext context) {
        servlets.forEach(
                (mapping, servlet) -> context.addServlet(mapping, servlet).addMapping(mapping));
    }
}
