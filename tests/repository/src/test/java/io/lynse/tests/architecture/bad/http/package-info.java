/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.http;

import org.jspecify.annotations.NullMarked;
