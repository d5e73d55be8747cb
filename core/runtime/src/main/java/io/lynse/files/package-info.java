/** Operations on the files that hold data: permissions, fsync, closing and recursive deletion. */
@NullMarked
package io.lynse.files;

import org.jspecify.annotations.NullMarked;
