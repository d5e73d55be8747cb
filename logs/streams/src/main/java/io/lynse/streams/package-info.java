/** Log streams as a dataset of a store: their log entries, their state and their files. */
@NullMarked
package io.lynse.streams;

import org.jspecify.annotations.NullMarked;
