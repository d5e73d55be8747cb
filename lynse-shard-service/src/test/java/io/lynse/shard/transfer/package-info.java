/** Tests checkpoint transfer between real engines, with injected failures. */
@NullMarked
package io.lynse.shard.transfer;

import org.jspecify.annotations.NullMarked;
