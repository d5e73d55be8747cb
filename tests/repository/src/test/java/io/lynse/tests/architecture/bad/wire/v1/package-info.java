/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.wire.v1;

import org.jspecify.annotations.NullMarked;
