package io.lynse.http.routetable;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the route of a controller's handler, together with the handler's Spring mapping. A
 * service does not start if a handler lacks this annotation.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface RoutePolicy {
    /** The least that every request needs. A handler can require more for some bodies. */
    Access access();

    Trait[] traits() default {};
}
