@NullMarked
package io.lynse.model.index;

import org.jspecify.annotations.NullMarked;
