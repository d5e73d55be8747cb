@NullMarked
package io.lynse.engine.inverted.field;

import org.jspecify.annotations.NullMarked;
