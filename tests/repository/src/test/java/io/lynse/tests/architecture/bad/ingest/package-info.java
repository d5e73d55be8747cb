/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.ingest;

import org.jspecify.annotations.NullMarked;
