package io.lynse.http.route;

import io.lynse.error.LynseError;
import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.error.LogErrors;
import io.lynse.model.request.ReadContext;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.web.HttpMediaTypeNotAcceptableException;
import org.springframework.web.HttpRequestMethodNotSupportedException;
import org.springframework.web.method.annotation.MethodArgumentTypeMismatchException;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.NoHandlerFoundException;
import org.springframework.web.servlet.resource.NoResourceFoundException;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Passes controller exceptions to {@link HttpErrors}, as the servlets do. An unknown route or
 * method gets a 404, never a 405. Its body is empty, except in the log API.
 */
final class ExceptionAdvice implements HandlerExceptionResolver, Ordered {

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public ModelAndView resolveException(
            HttpServletRequest request,
            HttpServletResponse response,
            @Nullable Object handler,
            Exception failure) {
        if (request.getAttribute(ReadContext.class.getName()) instanceof ReadContext reading)
            ReadOptions.markIfUnconfirmed(reading, response);
        try {
            switch (failure) {
                case NoHandlerFoundException _,
                        NoResourceFoundException _,
                        HttpRequestMethodNotSupportedException _ -> {
                    if (LogErrors.appliesTo(request)) {
                        LogErrors.notFound(request, response);
                    } else {
                        HttpErrors.notFound(response);
                    }
                }
                case MethodArgumentTypeMismatchException mistyped ->
                        HttpErrors.error(request, response, invalid(mistyped));
                case HttpMediaTypeNotAcceptableException _ ->
                        HttpErrors.json(
                                request,
                                response,
                                new HttpRejection(
                                        406,
                                        ErrorCodes.NOT_ACCEPTABLE,
                                        "This route produces no content type that the Accept header"
                                                + " allows."));
                default -> HttpErrors.write(request, response, failure);
            }
        } catch (IOException disconnected) {
            throw new UncheckedIOException(disconnected); // the client has disconnected
        }
        return new ModelAndView();
    }

    private static LynseError invalid(MethodArgumentTypeMismatchException mistyped) {
        Class<?> type = mistyped.getRequiredType();
        return LynseError.invalid(
                mistyped.getName(),
                mistyped.getName()
                        + ": expected "
                        + (type == null ? "another type" : type.getSimpleName())
                        + ", got \""
                        + mistyped.getValue()
                        + "\"");
    }
}
