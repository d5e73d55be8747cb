/** Bad examples for the border rules. */
@NullMarked
package io.lynse.tests.architecture.bad.storage.log;

import org.jspecify.annotations.NullMarked;
