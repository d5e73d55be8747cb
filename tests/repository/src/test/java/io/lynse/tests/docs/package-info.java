/** Checks that the documentation matches the code. */
@NullMarked
package io.lynse.tests.docs;

import org.jspecify.annotations.NullMarked;
