/** The command {@code lynse alerts}. */
@NullMarked
package io.lynse.cli.alert;

import org.jspecify.annotations.NullMarked;
