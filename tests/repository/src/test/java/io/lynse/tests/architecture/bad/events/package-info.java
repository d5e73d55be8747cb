/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.events;

import org.jspecify.annotations.NullMarked;
