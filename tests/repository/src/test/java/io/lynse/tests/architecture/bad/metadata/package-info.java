/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.metadata;

import org.jspecify.annotations.NullMarked;
