/** The command and the metrics of an upgrade. */
@NullMarked
package io.lynse.http.upgrade;

import org.jspecify.annotations.NullMarked;
