package io.lynse.http.route;

import io.lynse.http.codec.StrictRequest;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;

import java.io.IOException;
import java.util.List;

/**
 * Checks the URL of each {@link Destructive} request, and that a {@code DELETE} has no body. {@link
 * JsonExchange} checks the members of a JSON body.
 */
final class DestructiveRequests implements HandlerInterceptor {

    /** Returns null if the handler has no annotation. */
    static @Nullable StrictRequest rulesOf(@Nullable Destructive declared) {
        if (declared == null) return null;
        return new StrictRequest(
                List.of(declared.members()),
                List.of(declared.conditions()),
                List.of(declared.parameters()));
    }

    @Override
    public boolean preHandle(
            HttpServletRequest request, HttpServletResponse response, Object handler)
            throws IOException {
        if (!(handler instanceof HandlerMethod method)) return true;
        StrictRequest rules = rulesOf(method.getMethodAnnotation(Destructive.class));
        if (rules == null) return true;
        // Spring would shorten the name "a;b" to "a".
        if (request.getRequestURI().contains(";"))
            throw RouteContext.invalid("name", "name: the path cannot contain a semicolon");
        rules.checkQuery(request.getQueryString());
        if (request.getMethod().equals("DELETE"))
            StrictRequest.requireNoBody(request.getInputStream());
        return true;
    }
}
