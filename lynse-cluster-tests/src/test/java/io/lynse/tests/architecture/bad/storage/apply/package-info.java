/** Bad examples for the border rules. */
@NullMarked
package io.lynse.tests.architecture.bad.storage.apply;

import org.jspecify.annotations.NullMarked;
