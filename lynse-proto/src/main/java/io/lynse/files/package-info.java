/** The permissions of the files that hold data. */
@NullMarked
package io.lynse.files;

import org.jspecify.annotations.NullMarked;
