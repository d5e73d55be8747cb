/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.error;

import org.jspecify.annotations.NullMarked;
