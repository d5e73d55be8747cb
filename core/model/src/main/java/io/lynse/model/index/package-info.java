/** Index modes, their build parameters, and distance metrics. */
@NullMarked
package io.lynse.model.index;

import org.jspecify.annotations.NullMarked;
