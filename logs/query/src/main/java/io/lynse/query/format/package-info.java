/** Readers of log formats, which commands use to extract fields while a query runs. */
@NullMarked
package io.lynse.query.format;

import org.jspecify.annotations.NullMarked;
