/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.storage;

import org.jspecify.annotations.NullMarked;
