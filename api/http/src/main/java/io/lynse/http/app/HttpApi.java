package io.lynse.http.app;

import io.lynse.backend.Backend;
import io.lynse.compute.Carriers;
import io.lynse.config.settings.AuditSettings;
import io.lynse.config.settings.ClientSettings;
import io.lynse.config.settings.HttpApiSettings;
import io.lynse.config.settings.LogApiSettings;
import io.lynse.config.settings.OidcSettings;
import io.lynse.config.settings.RestoreSettings;
import io.lynse.config.settings.StoreSettings;
import io.lynse.files.FileDescriptors;
import io.lynse.http.auth.ApiKeyFilter;
import io.lynse.http.auth.AuditLog;
import io.lynse.http.auth.Authenticator;
import io.lynse.http.auth.CredentialFiles;
import io.lynse.http.auth.KeyController;
import io.lynse.http.auth.KeysFile;
import io.lynse.http.auth.QuotaFilter;
import io.lynse.http.auth.TokenVerifier;
import io.lynse.http.auth.UsageRegistry;
import io.lynse.http.blob.BlobRoutes;
import io.lynse.http.console.ConsoleFilter;
import io.lynse.http.console.ConsoleSignIn;
import io.lynse.http.grpc.GrpcDrain;
import io.lynse.http.grpc.GrpcListener;
import io.lynse.http.grpc.GrpcServer;
import io.lynse.http.grpc.ServletFilters;
import io.lynse.http.health.ListenerFailures;
import io.lynse.http.history.ActivityHistory;
import io.lynse.http.ingest.IngestRoutes;
import io.lynse.http.limit.BodyFilter;
import io.lynse.http.limit.Limits;
import io.lynse.http.logs.LogRoutes;
import io.lynse.http.meter.HttpMeters;
import io.lynse.http.meter.MetricCatalog;
import io.lynse.http.meter.RequestActivity;
import io.lynse.http.meter.RequestFilter;
import io.lynse.http.openapi.OpenApiController;
import io.lynse.http.origin.AllowedOrigins;
import io.lynse.http.origin.CorsFilter;
import io.lynse.http.origin.OriginFilter;
import io.lynse.http.route.RouteContext;
import io.lynse.http.route.Routes;
import io.lynse.http.routetable.RouteMatch;
import io.lynse.http.routetable.RouteRegistry;
import io.lynse.http.routetable.ServletRoutes;
import io.lynse.http.row.RowRoutes;
import io.lynse.http.running.QueryFilter;
import io.lynse.http.running.QueryRegistry;
import io.lynse.http.running.RunningQueryBeans;
import io.lynse.http.search.SearchRoutes;
import io.lynse.http.snapshot.SnapshotRoutes;
import io.lynse.http.token.OidcBeans;
import io.lynse.http.token.OidcProvider;
import io.lynse.http.tomcat.ClientAddressValve;
import io.lynse.http.tomcat.TlsBeans;
import io.lynse.http.tomcat.TomcatCustomizer;
import io.lynse.http.vector.VectorRoutes;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.memory.RequestMemory;
import io.lynse.net.TrustedProxies;
import io.lynse.objectstore.claim.ClaimedObjectStore;
import io.lynse.objectstore.restore.GuardedObjectStore;
import io.lynse.objectstore.store.AwsHttpService;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.snapshots.SnapshotSettings;
import io.lynse.tls.Tls;
import io.lynse.tls.TlsReloader;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;

import jakarta.servlet.Filter;

import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.web.context.WebApplicationContext;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The Spring configuration of the public HTTP API. A service imports it into an application created
 * by {@link ServiceApplication}, and provides two beans: a {@link Backend} and a {@link
 * ServiceInfo}.
 *
 * <p>A request passes the filters in this order: route lookup, request id and timer, shipper
 * protocol, CORS, console files, origin, API key, body limits, quotas, query registry.
 *
 * <p>The other protocols have their own configurations. A service imports those of the shippers
 * before this class, and that of Loki after it. Routes with a regular expression are tried in the
 * order of the imports.
 */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({
    AuditSettings.class,
    ClientSettings.class,
    HttpApiSettings.class,
    LogApiSettings.class,
    OidcSettings.class,
    RestoreSettings.class,
    StoreSettings.class
})
@Import({
    Routes.class,
    SearchRoutes.class,
    RowRoutes.class,
    VectorRoutes.class,
    BlobRoutes.class,
    IngestRoutes.class,
    ListenerFailures.class,
    LogRoutes.class,
    MemoryBeans.class,
    SnapshotRoutes.class,
    KeyController.class,
    OidcBeans.class,
    RunningQueryBeans.class,
    TlsBeans.class,
    HealthProbes.class,
    ServiceController.class
})
public class HttpApi {

    /** The lowest order for a service's own filters, which run after the filters of the API. */
    public static final int FILTERS_END = Ordered.HIGHEST_PRECEDENCE + 100;

    private static final int CONNECTIONS_MAX = 8192; // Tomcat's default

    /** Spring settings that the API relies on; no flag changes them. */
    private static final Map<String, Object> FIXED_PROPERTIES =
            Map.ofEntries(
                    Map.entry("spring.threads.virtual.enabled", "true"),
                    Map.entry("server.shutdown", "graceful"),
                    // In a pod, Spring would trust X-Forwarded-For from every private address.
                    Map.entry("server.forward-headers-strategy", "none"),
                    Map.entry("server.tomcat.max-keep-alive-requests", "-1"),
                    // The accept backlog, subject to the kernel's limit. Tomcat's default of 100
                    // caused connection resets under bursts of clients.
                    Map.entry("server.tomcat.accept-count", "4096"),
                    // Tomcat allocates this much for every request in progress. Long query strings
                    // do not count toward it.
                    Map.entry(
                            "server.max-http-request-header-size",
                            MemoryPlan.ofThisProcess().headerBytesMax(CONNECTIONS_MAX)),
                    // A rejected body is drained up to this size, so that the client can read the
                    // error response.
                    Map.entry("server.tomcat.max-swallow-size", "64MB"),
                    // As in LynseDB, an unknown path gets a 404 with an empty body, not an error
                    // page.
                    Map.entry("spring.web.resources.add-mappings", "false"),
                    Map.entry(
                            "logging.level.org.springframework.web.servlet.PageNotFound", "error"),
                    // One JSON line per event, with its keys and values.
                    Map.entry("logging.structured.format.console", "logstash"),
                    // Ratis logs every vote and role change, and a page of text at startup. Lynse
                    // logs the metadata events that operators need.
                    Map.entry("logging.level.org.apache.ratis", "warn"),
                    // At debug level, the S3 client logs session tokens and the content of objects.
                    Map.entry("logging.level.org.apache.hc", "warn"),
                    Map.entry("logging.level.software.amazon.awssdk", "info"),
                    Map.entry("logging.level." + AwsHttpService.PROXY_LOGGER, "off"),
                    // gRPC logs each failed name lookup, such as while a pod restarts. Lynse logs
                    // an unreachable node once.
                    Map.entry("logging.level.io.grpc.internal.ManagedChannelImpl", "error"),
                    // Netty logs a stack trace if a query is cancelled while its reply is sent.
                    Map.entry("logging.level.io.grpc.netty.NettyServerHandler", "error"),
                    // The service reports a startup failure in one actionable line, without a stack
                    // trace or a duplicate message.
                    Map.entry("logging.level.org.springframework.boot.SpringApplication", "off"),
                    Map.entry(
                            "logging.level.org.apache.catalina.loader.WebappClassLoaderBase",
                            "error"),
                    Map.entry(
                            "logging.level.org.springframework.boot.diagnostics.LoggingFailureAnalysisReporter",
                            "off"),
                    Map.entry(
                            "logging.level.org.springframework.boot.autoconfigure.logging.ConditionEvaluationReportLogger",
                            "off"),
                    Map.entry(
                            "logging.level.org.springframework.boot.tomcat.servlet.DeferredServletContainerInitializers",
                            "off"),
                    Map.entry(
                            "logging.level.org.springframework.boot.web.server.servlet.context",
                            "error"),
                    Map.entry(
                            "spring.autoconfigure.exclude",
                            "org.springframework.boot.webmvc.autoconfigure.error.ErrorMvcAutoConfiguration,"
                                + "org.springframework.boot.servlet.autoconfigure.MultipartAutoConfiguration"),
                    // The codecs read bytes and handle their own encoding. That includes forms.
                    Map.entry("spring.servlet.encoding.enabled", "false"),
                    Map.entry("spring.mvc.formcontent.filter.enabled", "false"),
                    // Observations cost about 12 us per request, including on fast-path routes.
                    // Requests have their own timers.
                    Map.entry("management.observations.enable.http.server.requests", "false"),
                    Map.entry("management.endpoints.web.base-path", "/"),
                    Map.entry("management.endpoints.web.discovery.enabled", "false"),
                    Map.entry(
                            "management.endpoints.web.exposure.include",
                            "healthz,readyz,prometheus,metrics"),
                    Map.entry("management.endpoints.web.path-mapping.prometheus", "metrics"),
                    Map.entry("management.endpoints.web.path-mapping.metrics", "meters"));

    /**
     * Returns a Spring Boot application with the settings that the API relies on, overridden by the
     * given settings.
     */
    public static SpringApplication application(Class<?> main, Map<String, Object> settings) {
        var all = new LinkedHashMap<>(FIXED_PROPERTIES);
        all.putAll(settings);
        var application = new SpringApplication(main);
        application.setBannerMode(Banner.Mode.OFF);
        application.addListeners(new EarlySettings(all));
        return application;
    }

    @Bean
    RouteContext routeContext(HttpApiSettings settings) {
        return new RouteContext(
                new Limits(settings.maxTopK(), settings.maxBatchVectors()),
                settings.requestTimeout(),
                settings.auditLog());
    }

    @Bean
    SnapshotSettings snapshotSettings(
            @Value("${lynse.snapshot-root:${lynse.data-dir:.}/snapshots}") String root,
            HttpApiSettings settings,
            RequestBudgets budgets) {
        return new SnapshotSettings(
                Path.of(root),
                settings.maxCollectionVectors(),
                settings.maxCollectionVectorBytes(),
                budgets::forWrite);
    }

    @Bean
    RouteRegistry routeRegistry(WebApplicationContext context) {
        return new RouteRegistry(context);
    }

    @Bean
    OpenApiController openApiController(
            ObjectProvider<RequestMappingHandlerMapping> mappings,
            RouteRegistry routes,
            HttpApiSettings settings) {
        var limits = new Limits(settings.maxTopK(), settings.maxBatchVectors());
        return new OpenApiController(mappings, routes, limits, settings.apiKey() != null);
    }

    @Bean
    TomcatCustomizer tomcatCustomizer(
            HttpApiSettings settings, AllowedOrigins origins, GrpcServer grpc) {
        FileDescriptors.warnIfLimitIsLow();
        return new TomcatCustomizer(
                MemoryPlan.ofThisProcess().bytesMax(MemoryUse.LONG_URLS),
                settings.drainTimeout(),
                origins,
                grpc);
    }

    @Bean
    GrpcServer clientGrpcServer(
            ObjectProvider<GrpcListener> listeners,
            ServerProperties http,
            Tls tls,
            ClientSettings settings,
            ListableBeanFactory beans) {
        return new GrpcServer(
                listeners.orderedStream().toList(),
                http.getAddress(),
                tls,
                new TrustedProxies(settings.trustedProxies()),
                new MemoryBudget(
                        "of gRPC", MemoryPool.ofThisProcess().shared(MemoryUse.GRPC_CALLS)),
                Math.toIntExact(http.getMaxHttpRequestHeaderSize().toBytes()),
                () -> ServletFilters.chainOf(beans));
    }

    @Bean
    GrpcDrain clientGrpcDrain(GrpcServer server) {
        return new GrpcDrain(server);
    }

    @Bean
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> trustedProxies(
            ClientSettings settings) {
        return factory -> {
            if (settings.trustedProxies().isEmpty()) return;
            factory.addEngineValves(
                    new ClientAddressValve(new TrustedProxies(settings.trustedProxies())));
        };
    }

    @Bean
    ConfiguredStore configuredStore(
            StoreSettings settings,
            MeterRegistry registry,
            @Value("${lynse.claim-anchor:${lynse.data-dir:}/node.id}") String claimAnchor) {
        return new ConfiguredStore(
                settings.location()
                        .map(store ->
                                new GuardedObjectStore(
                                        new ClaimedObjectStore(
                                                        new MeteredObjectStore(
                                                                store.open(), registry),
                                                        Path.of(claimAnchor))
                                                .renewEvery(settings.uploadInterval()))),
                settings.uploadInterval(),
                settings.gracePeriod(),
                settings.cacheSize().toBytes());
    }

    @Bean
    RequestActivity requestActivity(MeterRegistry registry) {
        return new RequestActivity(registry);
    }

    @Bean(initMethod = "start")
    ActivityHistory activityHistory(RequestActivity activity) {
        return new ActivityHistory(activity);
    }

    @Bean
    FilterRegistrationBean<RequestFilter> requestFilter(
            RouteRegistry routes,
            @Qualifier("fastPathServlets") ServletRoutes fastPaths,
            MeterRegistry registry,
            RequestActivity activity) {
        var meters = new HttpMeters(registry, fastPaths.mappings());
        return registered(new RequestFilter(routes, meters, activity), 0);
    }

    @Bean
    AllowedOrigins allowedOrigins(ClientSettings settings) {
        return new AllowedOrigins(settings.allowedOrigins());
    }

    @Bean
    FilterRegistrationBean<CorsFilter> allowedOriginsFilter(AllowedOrigins origins) {
        return registered(new CorsFilter(origins), 1);
    }

    @Bean
    FilterRegistrationBean<ConsoleFilter> consoleFilter(
            OidcSettings oidc, Optional<OidcProvider> provider) throws IOException {
        var signIn =
                new ConsoleSignIn(
                        oidc, () -> provider.map(OidcProvider::endpointOrigins).orElse(List.of()));
        FilterRegistrationBean<ConsoleFilter> registration =
                registered(new ConsoleFilter(signIn), 2);
        registration.setUrlPatterns(List.of("/console/*"));
        return registration;
    }

    @Bean
    FilterRegistrationBean<OriginFilter> originFilter(AllowedOrigins origins) {
        return registered(new OriginFilter(origins), 2);
    }

    @Bean
    CredentialFiles credentialFiles(HttpApiSettings settings, Tls tls, TlsReloader reloader) {
        String path = settings.apiKeysFile();
        return new CredentialFiles(
                path == null ? null : new KeysFile(Path.of(path)), tls, reloader);
    }

    @Bean
    FilterRegistrationBean<ApiKeyFilter> apiKeyFilter(
            RouteRegistry routes,
            CredentialFiles files,
            ObjectProvider<TokenVerifier> verifiers,
            HttpApiSettings settings,
            AuditSettings auditSettings) {
        var authenticator =
                new Authenticator(
                        settings.keys(),
                        files.keys(),
                        verifiers.orderedStream().toList(),
                        InstantSource.system());
        var audit = new AuditLog(auditLevel(settings, auditSettings), System::nanoTime);
        return registered(new ApiKeyFilter(routes, authenticator, files.keys(), audit), 3);
    }

    private static AuditLog.Level auditLevel(HttpApiSettings settings, AuditSettings audit) {
        if (!audit.recordsAllRequests())
            return settings.auditLog() ? AuditLog.Level.ADMIN : AuditLog.Level.OFF;
        if (settings.auditLog()) return AuditLog.Level.ALL;
        throw new IllegalArgumentException("--audit-level all contradicts --no-audit-log");
    }

    @Bean
    FilterRegistrationBean<Filter> bodyFilter(HttpApiSettings settings, RequestBudgets budgets) {
        BodyFilter reads = newBodyFilter(settings, budgets::forRead);
        BodyFilter writes = newBodyFilter(settings, budgets::forWrite);
        Filter byRoute =
                (request, response, chain) ->
                        (RequestBudgets.isWrite(RouteMatch.of(request)) ? writes : reads)
                                .doFilter(request, response, chain);
        return registered(byRoute, 4);
    }

    private static BodyFilter newBodyFilter(
            HttpApiSettings settings, Supplier<RequestMemory> memory) {
        return new BodyFilter(
                settings.jsonLimit().toBytes(),
                settings.payloadLimit().toBytes(),
                settings.requestTimeout(),
                memory);
    }

    @Bean
    UsageRegistry usageRegistry(MeterRegistry meters) {
        return new UsageRegistry(meters);
    }

    @Bean
    FilterRegistrationBean<QuotaFilter> quotaFilter(UsageRegistry usage) {
        return registered(new QuotaFilter(usage), 6);
    }

    @Bean
    FilterRegistrationBean<QueryFilter> queryFilter(
            RouteRegistry routes, QueryRegistry registry, HttpApiSettings settings) {
        return registered(new QueryFilter(routes, registry, settings.slowQuery()), 7);
    }

    @Bean
    Supplier<ClusterIdentity> clusterIdentity(ObjectProvider<ServiceInfo> serviceInfo) {
        return () -> serviceInfo.getObject().identity();
    }

    @Bean
    static MeterFilter metricDescriptions() {
        return MetricCatalog.descriptions();
    }

    @Bean
    ServiceMeters serviceMeters(Backend backend, HealthChecks checks) {
        return new ServiceMeters(backend.catalog(), checks);
    }

    private static <F extends Filter> FilterRegistrationBean<F> registered(F filter, int position) {
        var registration = new FilterRegistrationBean<>(filter);
        registration.setOrder(Ordered.HIGHEST_PRECEDENCE + position);
        registration.addUrlPatterns("/*");
        return registration;
    }

    @Bean
    InitializingBean spareCarrier() {
        return Carriers::addSpare;
    }
}
