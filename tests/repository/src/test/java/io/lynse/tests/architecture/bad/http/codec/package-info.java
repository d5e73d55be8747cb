/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.http.codec;

import org.jspecify.annotations.NullMarked;
