/** Tests snapshot transfer between real engines, with injected failures. */
@NullMarked
package io.lynse.shard.snapshot;

import org.jspecify.annotations.NullMarked;
