package io.lynse.http.openapi;

import io.lynse.http.limit.Limits;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.RouteRegistry;
import io.lynse.http.routetable.Trait;

import jakarta.servlet.http.HttpServletResponse;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Controller;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;

/** Serves the OpenAPI document and its page. Each is built by its first request, not at startup. */
@Controller
public final class OpenApiController {

    private final SingletonSupplier<String> document;
    private final SingletonSupplier<DocsPage> page = SingletonSupplier.of(DocsPage::load);

    public OpenApiController(
            ObjectProvider<RequestMappingHandlerMapping> mappings,
            RouteRegistry routes,
            Limits limits,
            boolean requiresKey) {
        document =
                SingletonSupplier.of(() ->
                        OpenApiDocument.build(paths(mappings), routes.table(), limits, requiresKey)
                                .toString());
    }

    @GetMapping("/openapi.json")
    @RoutePolicy(
            access = Access.ANY,
            traits = {Trait.SCOPED, Trait.EVERY_NODE, Trait.DURING_RESTORE})
    void document(HttpServletResponse response) throws IOException {
        send(response, "application/json", document.obtain());
    }

    /**
     * The page needs no API key. It contains no data, and asks for the key to load the document.
     */
    @GetMapping("/docs")
    @RoutePolicy(
            access = Access.PUBLIC,
            traits = {Trait.EVERY_NODE, Trait.DURING_RESTORE, Trait.ALL_METHODS})
    void page(HttpServletResponse response) throws IOException {
        response.setHeader("Content-Security-Policy", page.obtain().contentSecurityPolicy());
        response.setHeader("X-Content-Type-Options", "nosniff");
        send(response, "text/html;charset=utf-8", page.obtain().html());
    }

    private static Set<String> paths(ObjectProvider<RequestMappingHandlerMapping> mappings) {
        return mappings.stream()
                .flatMap(mapping -> mapping.getHandlerMethods().keySet().stream())
                .flatMap(route -> route.getPatternValues().stream())
                .collect(Collectors.toSet());
    }

    private static void send(HttpServletResponse response, String type, String text)
            throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        response.setContentType(type);
        response.setContentLength(body.length);
        response.getOutputStream().write(body);
    }
}
