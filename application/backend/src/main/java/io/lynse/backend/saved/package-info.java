/** Saved objects: small replicated values, such as saved queries and lookup tables. */
@NullMarked
package io.lynse.backend.saved;

import org.jspecify.annotations.NullMarked;
