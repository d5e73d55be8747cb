/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.embeddings;

import org.jspecify.annotations.NullMarked;
