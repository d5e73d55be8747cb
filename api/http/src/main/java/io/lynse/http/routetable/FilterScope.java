package io.lynse.http.routetable;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;

import java.io.IOException;

/** Lets a filter bind a scoped value for the rest of a request. */
public final class FilterScope {

    private FilterScope() {}

    /** Runs the rest of the filter chain with the value bound. */
    public static <T> void continueWith(
            ScopedValue<T> key,
            T value,
            ServletRequest request,
            ServletResponse response,
            FilterChain chain)
            throws IOException, ServletException {
        try {
            ScopedValue.where(key, value)
                    .call(() -> {
                        chain.doFilter(request, response);
                        return true;
                    });
        } catch (IOException | ServletException | RuntimeException declared) {
            throw declared;
        } catch (Exception undeclared) {
            throw new ServletException(undeclared);
        }
    }
}
