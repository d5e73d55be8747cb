/** The commands that process each row independently, and filters on whole chunks. */
@NullMarked
package io.lynse.query.transform;

import org.jspecify.annotations.NullMarked;
