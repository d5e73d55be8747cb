package io.lynse.http.app;

import io.lynse.http.auth.ApiKeyFilter;
import io.lynse.http.backend.Backend;
import io.lynse.http.limit.BodyFilter;
import io.lynse.http.limit.Limits;
import io.lynse.http.meter.HttpMeters;
import io.lynse.http.meter.RequestFilter;
import io.lynse.http.route.Edge;
import io.lynse.http.route.Routes;
import io.lynse.http.tls.Tls;
import io.lynse.http.tls.TlsSettings;
import io.lynse.http.tomcat.TomcatCustomizer;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.servlet.Filter;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ssl.SslBundleRegistrar;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;

/**
 * The whole public HTTP API. A service imports it into an auto-configured application that {@link ServeOptions#application} made, and
 * gives two beans: its {@link Backend} and its {@link ServiceFace}. A request passes the filters in this order: id and timer, key, body limits.
 */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({HttpApiSettings.class, TlsSettings.class})
@Import({Routes.class, ServiceController.class})
public class HttpApi {

    /** The order of a service's own filters that come behind those of the API. */
    public static final int FILTERS_END = Ordered.HIGHEST_PRECEDENCE + 100;

    private static final int CONNECTIONS_MAX = 8192; // Tomcat's own

    /** Spring settings that the API relies on; no flag changes them. */
    private static final Map<String, Object> FIXED_PROPERTIES = Map.ofEntries(
            Map.entry("spring.threads.virtual.enabled", "true"),
            Map.entry("server.shutdown", "graceful"),
            Map.entry("server.tomcat.max-keep-alive-requests", "-1"),
            // Connections that the kernel keeps until they are accepted, up to its own limit. Beyond Tomcat's 100 a crowd of clients saw resets.
            Map.entry("server.tomcat.accept-count", "4096"),
            // Tomcat allocates this much for every request in progress. Long query strings do not count toward it.
            Map.entry("server.max-http-request-header-size", Math.clamp(Runtime.getRuntime().maxMemory() / 4 / CONNECTIONS_MAX, 16 << 10, 64 << 10)),
            // A refused body is read to its end up to this size, so that the client gets to see why it was refused.
            Map.entry("server.tomcat.max-swallow-size", "64MB"),
            // The contract answers 404 with an empty body, never an error page.
            Map.entry("spring.web.resources.add-mappings", "false"),
            Map.entry("logging.level.org.springframework.web.servlet.PageNotFound", "error"),
            // One JSON line per event, with its keys and values (wire contract 3).
            Map.entry("logging.structured.format.console", "logstash"),
            // Every vote and every role, a page at each start: what an operator must know of the metadata's owners we say ourselves.
            Map.entry("logging.level.org.apache.ratis", "warn"),
            // Each attempt to find a node whose name is gone, as a pod's is while it restarts: that a node is away we say ourselves, too, once.
            Map.entry("logging.level.io.grpc.internal.ManagedChannelImpl", "error"),
            // A start that fails is told by the service, in one line that says what to do: no stack trace, no second text.
            Map.entry("logging.level.org.springframework.boot.SpringApplication", "off"),
            Map.entry("logging.level.org.springframework.boot.diagnostics.LoggingFailureAnalysisReporter", "off"),
            Map.entry("logging.level.org.springframework.boot.autoconfigure.logging.ConditionEvaluationReportLogger", "off"),
            Map.entry("logging.level.org.springframework.boot.tomcat.servlet.DeferredServletContainerInitializers", "off"),
            Map.entry("logging.level.org.springframework.boot.web.server.servlet.context", "error"),
            Map.entry("spring.autoconfigure.exclude", "org.springframework.boot.webmvc.autoconfigure.error.ErrorMvcAutoConfiguration,"
                    + "org.springframework.boot.servlet.autoconfigure.MultipartAutoConfiguration"),
            // Codecs here read bytes and know their encoding; no route takes a form.
            Map.entry("spring.servlet.encoding.enabled", "false"),
            Map.entry("spring.mvc.formcontent.filter.enabled", "false"),
            // About 12 us per request, hot routes included; requests have own timers.
            Map.entry("management.observations.enable.http.server.requests", "false"),
            Map.entry("management.endpoints.web.base-path", "/"),
            Map.entry("management.endpoints.web.discovery.enabled", "false"),
            Map.entry("management.endpoints.web.exposure.include", "prometheus,metrics"),
            Map.entry("management.endpoints.web.path-mapping.prometheus", "metrics"),
            Map.entry("management.endpoints.web.path-mapping.metrics", "meters"));

    /** A Boot application with the settings that the API relies on and these above them. */
    public static SpringApplication application(Class<?> main, Map<String, Object> settings) {
        var all = new LinkedHashMap<>(FIXED_PROPERTIES);
        all.putAll(settings);
        var application = new SpringApplication(main);
        application.setBannerMode(Banner.Mode.OFF);
        application.addListeners(new EarlySettings(all));
        return application;
    }

    @Bean
    Edge edge(HttpApiSettings settings) {
        return new Edge(new Limits(settings.maxTopK(), settings.maxBatchVectors()), settings.requestTimeout(),
                settings.slowQuery(), settings.auditLog());
    }

    @Bean
    TomcatCustomizer tomcatCustomizer(@Value("${lynse.http.drain-timeout:1s}") Duration drainTimeout) {
        return new TomcatCustomizer(Runtime.getRuntime().maxMemory() / 8, drainTimeout);
    }

    @Bean
    Tls tls(TlsSettings files) {
        return Tls.of(files);
    }

    @Bean
    SslBundleRegistrar certificate(Tls tls) {
        return tls::register;
    }

    @Bean
    FilterRegistrationBean<RequestFilter> requestFilter(MeterRegistry registry) {
        return registered(new RequestFilter(new HttpMeters(registry, Routes.HOT)), 0);
    }

    @Bean
    FilterRegistrationBean<ApiKeyFilter> apiKeyFilter(HttpApiSettings settings) {
        FilterRegistrationBean<ApiKeyFilter> registration = registered(new ApiKeyFilter(settings.keys()), 1);
        registration.setEnabled(settings.apiKey() != null);
        return registration;
    }

    /** Of everything that requests hold in this process, whatever way they came in. */
    @Bean
    RequestBudgets requestBudgets(HttpApiSettings settings) {
        return new RequestBudgets(settings.requestHeapBytes(), settings.requestMemoryBytes());
    }

    @Bean
    FilterRegistrationBean<BodyFilter> bodyFilter(HttpApiSettings settings, RequestBudgets budgets) {
        return registered(new BodyFilter(settings.jsonLimit().toBytes(), settings.payloadLimit().toBytes(), settings.requestTimeout(), budgets::request), 2);
    }

    @Bean
    ServiceMeters serviceMeters(Backend backend, ServiceFace face) {
        return new ServiceMeters(backend.catalog(), face);
    }

    private static <F extends Filter> FilterRegistrationBean<F> registered(F filter, int place) {
        var registration = new FilterRegistrationBean<>(filter);
        registration.setOrder(Ordered.HIGHEST_PRECEDENCE + place);
        registration.addUrlPatterns("/*");
        return registration;
    }
}
