/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.storage.log;

import org.jspecify.annotations.NullMarked;
