@NullMarked
package io.lynse.engine.fieldindex;

import org.jspecify.annotations.NullMarked;
