/** Reduces a shard node's own state to problems, each with an action that ends it. */
@NullMarked
package io.lynse.shard.diagnosis;

import org.jspecify.annotations.NullMarked;
