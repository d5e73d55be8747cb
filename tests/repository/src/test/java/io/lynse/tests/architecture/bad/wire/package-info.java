/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.wire;

import org.jspecify.annotations.NullMarked;
