/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.shippers.otlp;

import org.jspecify.annotations.NullMarked;
