/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.model;

import org.jspecify.annotations.NullMarked;
