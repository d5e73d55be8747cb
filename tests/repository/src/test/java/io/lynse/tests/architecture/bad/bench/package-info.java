/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.bench;

import org.jspecify.annotations.NullMarked;
