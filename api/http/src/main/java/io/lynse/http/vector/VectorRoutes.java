package io.lynse.http.vector;

import io.lynse.backend.Backend;
import io.lynse.http.route.RouteContext;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Registers the routes for indexes, named vector fields and sparse vectors. */
@Configuration(proxyBeanMethods = false)
public class VectorRoutes {

    @Bean
    IndexController indexController(RouteContext routeContext, Backend backend) {
        return new IndexController(
                routeContext, backend.catalog(), backend.maintenance(), backend.vectorFields());
    }

    @Bean
    VectorFieldController vectorFieldController(RouteContext routeContext, Backend backend) {
        return new VectorFieldController(routeContext, backend.catalog(), backend.vectorFields());
    }

    @Bean
    AttachmentController attachmentController(RouteContext routeContext, Backend backend) {
        return new AttachmentController(routeContext, backend.catalog(), backend.vectorFields());
    }
}
