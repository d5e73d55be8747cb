/** Bad examples for the border rules. */
@NullMarked
package io.lynse.tests.architecture.bad.bench;

import org.jspecify.annotations.NullMarked;
