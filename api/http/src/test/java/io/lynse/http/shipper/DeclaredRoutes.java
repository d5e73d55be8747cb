package io.lynse.http.shipper;

import io.lynse.http.ingest.IngestService;
import io.lynse.http.routetable.ControllerRoutes;
import io.lynse.http.routetable.RouteRegistry;
import io.lynse.http.routetable.RouteSource;
import io.lynse.http.routetable.RouteTable;
import io.lynse.http.shipper.loki.LokiPushProtocol;
import io.lynse.http.shipper.otlp.OtlpListener;
import io.lynse.http.shipper.otlp.OtlpProtocol;
import io.lynse.tls.Tls;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.type.filter.AnnotationTypeFilter;
import org.springframework.stereotype.Controller;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

import java.util.Collection;
import java.util.List;

/** Builds the route table of this module's controllers and shippers, without a server. */
public final class DeclaredRoutes {
    public static final RouteTable TABLE =
            RouteRegistry.tableOf(List.of(controllers(scan()), shippers()));

    private DeclaredRoutes() {}

    /** Maps the controllers without creating them. */
    public static RouteSource controllers(Collection<? extends BeanDefinition> controllers) {
        try (var context = new GenericApplicationContext()) {
            for (BeanDefinition controller : controllers) {
                controller.setLazyInit(true);
                context.registerBeanDefinition(
                        String.valueOf(controller.getBeanClassName()), controller);
            }
            context.refresh();
            var mapping = new RequestMappingHandlerMapping();
            mapping.setApplicationContext(context);
            mapping.afterPropertiesSet();
            return ControllerRoutes.of(mapping);
        }
    }

    private static Collection<BeanDefinition> scan() {
        var scanner = new ClassPathScanningCandidateComponentProvider(false);
        scanner.addIncludeFilter(new AnnotationTypeFilter(Controller.class));
        return scanner.findCandidateComponents("io.lynse.http").stream()
                .filter(
                        controller ->
                                !String.valueOf(controller.getBeanClassName()).contains("Test$"))
                .toList();
    }

    @SuppressWarnings("NullAway")
    private static RouteSource shippers() {
        IngestService ingest = null; // No handler runs.
        return new ShipperRouter(
                List.of(
                        new OtlpProtocol(ingest),
                        new LokiPushProtocol(ingest),
                        new HecProtocol(ingest),
                        new ElasticsearchProtocol(ingest, () -> null, "8", _ -> false)),
                new OtlpListener(null, Tls.NONE));
    }
}
