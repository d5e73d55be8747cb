/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.storage.apply;

import org.jspecify.annotations.NullMarked;
