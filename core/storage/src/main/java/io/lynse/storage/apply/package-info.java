/** The write path: admission, commit tracking, the apply thread and log replay. */
@NullMarked
package io.lynse.storage.apply;

import org.jspecify.annotations.NullMarked;
