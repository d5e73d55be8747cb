/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.http.route;

import org.jspecify.annotations.NullMarked;
