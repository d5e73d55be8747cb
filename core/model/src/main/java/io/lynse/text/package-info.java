/** Text that users write and read: file encodings, sizes, durations and spelling suggestions. */
@NullMarked
package io.lynse.text;

import org.jspecify.annotations.NullMarked;
