/** Log entries as callers submit them, their write ids and their results. */
@NullMarked
package io.lynse.storage.entry;

import org.jspecify.annotations.NullMarked;
