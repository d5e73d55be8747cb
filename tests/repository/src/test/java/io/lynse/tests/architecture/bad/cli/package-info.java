/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.cli;

import org.jspecify.annotations.NullMarked;
