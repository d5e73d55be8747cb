/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.alerts;

import org.jspecify.annotations.NullMarked;
