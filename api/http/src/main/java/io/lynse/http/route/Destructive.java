package io.lynse.http.route;

import io.lynse.http.codec.StrictRequest;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a controller's handler that deletes or overwrites data, and lists the parts of its {@link
 * StrictRequest}. A request with any other part is refused before the handler acts.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Destructive {
    /** The members of the JSON body. A {@code DELETE} has no body. */
    String[] members() default {};

    /** The optional members that limit the deletion, and so cannot be null or blank. */
    String[] conditions() default {};

    /** The parameters of the URL. */
    String[] parameters() default {};
}
