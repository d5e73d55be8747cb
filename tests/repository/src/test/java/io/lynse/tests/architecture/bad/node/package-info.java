/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.node;

import org.jspecify.annotations.NullMarked;
