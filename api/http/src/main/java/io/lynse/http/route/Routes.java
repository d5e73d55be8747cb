package io.lynse.http.route;

import io.lynse.backend.Backend;
import io.lynse.backend.status.CollectionInventory;
import io.lynse.embeddings.TextVectors;
import io.lynse.http.meter.RequestActivity;
import io.lynse.http.routetable.ServletRoutes;
import io.lynse.http.scope.ScopedBeans;
import io.lynse.model.text.Embedder;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.method.support.HandlerMethodReturnValueHandler;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

import java.util.ArrayList;
import java.util.List;

/**
 * Registers the fast-path and catalog routes, and the argument resolver that all controllers use.
 */
@Configuration(proxyBeanMethods = false)
@Import({ScopedBeans.class, EmbeddingBeans.class})
public class Routes {

    @Bean
    DatabaseController databaseController(RouteContext routeContext, Backend backend) {
        return new DatabaseController(routeContext, backend.catalog());
    }

    @Bean
    CollectionController collectionController(
            RouteContext routeContext,
            Backend backend,
            Embedder embedder,
            ObjectProvider<CollectionInventory> inventory) {
        return new CollectionController(
                routeContext,
                backend.catalog(),
                backend.reads(),
                backend.maintenance(),
                backend.filters(),
                embedder,
                inventory.getIfAvailable());
    }

    @Bean
    AliasController aliasController(RouteContext routeContext, Backend backend) {
        return new AliasController(routeContext, backend.catalog());
    }

    @Bean
    CountController countController(Backend backend) {
        return new CountController(backend.catalog(), backend.reads());
    }

    @Bean
    DurabilityController durabilityController(Backend backend) {
        return new DurabilityController(backend.maintenance());
    }

    @Bean
    ServletRoutes fastPathServlets(
            RouteContext routeContext,
            Backend backend,
            RequestActivity activity,
            TextVectors textVectors) {
        var routes = new ServletRoutes();
        new SearchServlets(backend, textVectors).addTo(routes, routeContext);
        new WriteServlets(backend.catalog(), backend.writes(), activity, textVectors)
                .addTo(routes, routeContext);
        return routes;
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    WebMvcConfigurer jsonExchange(RouteContext routeContext, Backend backend) {
        var exchange = new JsonExchange(routeContext, backend.catalog());
        return new WebMvcConfigurer() {
            @Override
            public void addArgumentResolvers(List<HandlerMethodArgumentResolver> resolvers) {
                resolvers.add(exchange);
            }

            @Override
            public void addInterceptors(InterceptorRegistry registry) {
                registry.addInterceptor(new DestructiveRequests());
            }

            @Override
            public void addReturnValueHandlers(List<HandlerMethodReturnValueHandler> handlers) {
                handlers.add(exchange);
            }

            @Override
            public void extendHandlerExceptionResolvers(List<HandlerExceptionResolver> resolvers) {
                var defaults = new ArrayList<>(resolvers);
                resolvers.clear();
                resolvers.add(new ExceptionAdvice());
                resolvers.addAll(defaults);
            }
        };
    }
}
