package io.lynse.http.route;

import io.lynse.http.backend.Backend;
import jakarta.servlet.http.HttpServlet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.web.servlet.ServletContextInitializer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.method.support.HandlerMethodReturnValueHandler;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** Registers all endpoints, and gives each of them the part of the {@link Backend} that it uses. */
@Configuration(proxyBeanMethods = false)
@Import(UnbuiltController.class)
public class Routes {

    /** The exact paths of the fast-path routes. */
    public static final List<String> HOT = List.of("/search", "/search_binary", "/batch_search", "/batch_search_binary", "/add", "/upsert",
            "/add_records_binary", "/upsert_records_binary", "/add_binary_ids", "/upsert_binary", "/bulk_add_binary");

    @Bean
    DatabaseController databaseController(Edge edge, Backend backend) {
        return new DatabaseController(edge, backend.catalog());
    }

    @Bean
    CollectionController collectionController(Edge edge, Backend backend) {
        return new CollectionController(edge, backend.catalog(), backend.reads(), backend.maintenance());
    }

    @Bean
    CountController countController(Backend backend) {
        return new CountController(backend.catalog(), backend.reads());
    }

    @Bean
    ReadController readController(Edge edge, Backend backend) {
        return new ReadController(edge, backend.reads());
    }

    @Bean
    MarkController markController(Edge edge, Backend backend) {
        return new MarkController(edge, backend.catalog(), backend.writes(), backend.reads(), backend.maintenance());
    }

    @Bean
    DurabilityController durabilityController(Backend backend) {
        return new DurabilityController(backend.maintenance());
    }

    @Bean
    IndexController indexController(Edge edge, Backend backend) {
        return new IndexController(edge, backend.maintenance());
    }

    @Bean
    SearchController searchController(Edge edge, Backend backend) {
        return new SearchController(edge, backend.search(), backend.reads());
    }

    @Bean
    ServletContextInitializer hotServlets(Edge edge, Backend backend) {
        Map<String, HttpServlet> servlets = new LinkedHashMap<>(new SearchServlets(backend.catalog(), backend.search()).all(edge));
        servlets.putAll(new WriteServlets(backend.catalog(), backend.writes()).all(edge));
        if (!servlets.keySet().equals(java.util.Set.copyOf(HOT))) throw new IllegalStateException("FAST_PATHS does not match the registered servlets");
        return context -> servlets.forEach((path, servlet) -> context.addServlet(path, servlet).addMapping(path));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    WebMvcConfigurer jsonExchange(Edge edge) {
        var exchange = new JsonExchange(edge);
        return new WebMvcConfigurer() {
            @Override
            public void addArgumentResolvers(List<HandlerMethodArgumentResolver> resolvers) {
                resolvers.add(exchange);
            }

            @Override
            public void addReturnValueHandlers(List<HandlerMethodReturnValueHandler> handlers) {
                handlers.add(exchange);
            }

            @Override
            public void extendHandlerExceptionResolvers(List<HandlerExceptionResolver> resolvers) {
                var own = new ArrayList<>(resolvers);
                resolvers.clear();
                resolvers.add(new Failures());
                resolvers.addAll(own);
            }
        };
    }
}
