/** Operations on files: permissions, fsync, closing, recursive deletion and reading CA bundles. */
@NullMarked
package io.lynse.files;

import org.jspecify.annotations.NullMarked;
