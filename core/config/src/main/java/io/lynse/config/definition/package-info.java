/** The annotations that define a setting, and what derives from them. */
@NullMarked
package io.lynse.config.definition;

import org.jspecify.annotations.NullMarked;
