package io.lynse.http.search;

import io.lynse.backend.Backend;
import io.lynse.embeddings.TextVectors;
import io.lynse.http.route.RouteContext;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Registers the search routes outside the fast path. */
@Configuration(proxyBeanMethods = false)
public class SearchRoutes {

    @Bean
    SearchController searchController(
            RouteContext routeContext, Backend backend, TextVectors textVectors) {
        return new SearchController(routeContext, backend, textVectors);
    }

    @Bean
    ScoreController scoreController(RouteContext routeContext, Backend backend) {
        return new ScoreController(routeContext, backend);
    }

    @Bean
    MatrixController matrixController(Backend backend) {
        return new MatrixController(backend);
    }

    @Bean
    ProfileController profileController(RouteContext routeContext, Backend backend) {
        return new ProfileController(routeContext, backend);
    }
}
