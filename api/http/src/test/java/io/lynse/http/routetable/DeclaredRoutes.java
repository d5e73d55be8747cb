package io.lynse.http.routetable;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.type.filter.AnnotationTypeFilter;
import org.springframework.stereotype.Controller;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

import java.util.Collection;
import java.util.List;

/** Reads the routes of controllers without a server. */
public final class DeclaredRoutes {
    /** The routes of the controllers in this module, and the shared routes. */
    public static final RouteTable TABLE =
            RouteRegistry.tableOf(List.of(controllersUnder("io.lynse.http")));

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

    public static RouteSource controllersUnder(String basePackage) {
        return controllers(scan(basePackage));
    }

    private static Collection<BeanDefinition> scan(String basePackage) {
        var scanner = new ClassPathScanningCandidateComponentProvider(false);
        scanner.addIncludeFilter(new AnnotationTypeFilter(Controller.class));
        return scanner.findCandidateComponents(basePackage).stream()
                .filter(controller ->
                        !String.valueOf(controller.getBeanClassName()).contains("Test$"))
                .toList();
    }
}
