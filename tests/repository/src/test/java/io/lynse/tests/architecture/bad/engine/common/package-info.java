/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.engine.common;

import org.jspecify.annotations.NullMarked;
