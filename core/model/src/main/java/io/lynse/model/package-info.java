/**
 * The small immutable values that both services share: ids, log positions, vectors, fields and
 * search hits.
 */
@NullMarked
package io.lynse.model;

import org.jspecify.annotations.NullMarked;
