/** The settings that route and retain log events. */
@NullMarked
package io.lynse.model.logs;

import org.jspecify.annotations.NullMarked;
