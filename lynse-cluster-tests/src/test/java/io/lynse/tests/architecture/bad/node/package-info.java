/** Bad examples for the border rules. */
@NullMarked
package io.lynse.tests.architecture.bad.node;

import org.jspecify.annotations.NullMarked;
