@NullMarked
package io.lynse.engine.derived.cache;

import org.jspecify.annotations.NullMarked;
