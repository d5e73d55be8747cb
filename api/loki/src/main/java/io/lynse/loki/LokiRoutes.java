package io.lynse.loki;

import io.lynse.http.app.HttpApi;
import io.lynse.http.logs.LabelSetSupport;
import io.lynse.http.logs.QueryGate;
import io.lynse.http.routetable.RouteSource;
import io.lynse.query.api.LogQueries;
import io.lynse.query.logql.LogQl;

import jakarta.servlet.Filter;

import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;

import java.util.List;

/** Registers Loki's query API. */
@Configuration(proxyBeanMethods = false)
@Import({
    QueryHandlers.class,
    LabelHandlers.class,
    VolumeHandlers.class,
    FieldHandlers.class,
    PatternHandler.class,
    ServerHandlers.class,
    TailHandler.class
})
public class LokiRoutes {
    static final String PREFIX = "/loki/api/v1/";

    @Bean
    LokiQueries lokiQueries(LogQueries queries, LabelSetSupport labelSets, QueryGate gate) {
        return new LokiQueries(
                new LogQl(queries, TenantFilter::tenants, labelSets::isEnabled), gate);
    }

    @Bean
    RouteSource unsupportedLokiRoutes() {
        return () -> List.of(UnsupportedRoutes.ROUTE);
    }

    @Bean
    FilterRegistrationBean<Filter> lokiTenantFilter() {
        var registration = new FilterRegistrationBean<Filter>(new TenantFilter());
        registration.setOrder(HttpApi.FILTERS_END);
        registration.addUrlPatterns(PREFIX + "*");
        return registration;
    }

    /** Runs after the API key is checked. */
    @Bean
    FilterRegistrationBean<Filter> unsupportedLokiRoutesFilter() {
        var registration = new FilterRegistrationBean<Filter>(new UnsupportedRoutes());
        registration.setOrder(Ordered.HIGHEST_PRECEDENCE + 5);
        registration.addUrlPatterns(PREFIX + "*");
        return registration;
    }
}
