@NullMarked
package io.lynse.shard.replica;

import org.jspecify.annotations.NullMarked;
