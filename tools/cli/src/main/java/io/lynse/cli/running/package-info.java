/** The command {@code lynse queries}. */
@NullMarked
package io.lynse.cli.running;

import org.jspecify.annotations.NullMarked;
