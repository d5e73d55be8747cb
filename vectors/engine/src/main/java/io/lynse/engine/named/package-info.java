/** Search of named vector fields, over per-segment copies of the rows' attachments. */
@NullMarked
package io.lynse.engine.named;

import org.jspecify.annotations.NullMarked;
