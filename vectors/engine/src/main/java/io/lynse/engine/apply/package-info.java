/** Log entries of vector collections: how they are decoded and what they change. */
@NullMarked
package io.lynse.engine.apply;

import org.jspecify.annotations.NullMarked;
