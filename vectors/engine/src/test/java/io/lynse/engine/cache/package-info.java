@NullMarked
package io.lynse.engine.cache;

import org.jspecify.annotations.NullMarked;
