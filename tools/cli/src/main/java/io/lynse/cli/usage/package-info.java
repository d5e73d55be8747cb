/** The command {@code lynse usage}. */
@NullMarked
package io.lynse.cli.usage;

import org.jspecify.annotations.NullMarked;
