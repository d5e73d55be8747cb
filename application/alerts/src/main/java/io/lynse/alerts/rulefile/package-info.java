/** Reads Loki's rule files, and decides how they change the stored rules. */
@NullMarked
package io.lynse.alerts.rulefile;

import org.jspecify.annotations.NullMarked;
