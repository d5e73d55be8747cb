/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.shippers.loki;

import org.jspecify.annotations.NullMarked;
