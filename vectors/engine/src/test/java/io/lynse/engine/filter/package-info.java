@NullMarked
package io.lynse.engine.filter;

import org.jspecify.annotations.NullMarked;
