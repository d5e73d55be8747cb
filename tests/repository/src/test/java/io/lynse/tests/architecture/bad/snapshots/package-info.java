/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.snapshots;

import org.jspecify.annotations.NullMarked;
