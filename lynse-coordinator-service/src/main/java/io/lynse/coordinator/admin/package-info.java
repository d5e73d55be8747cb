/** Operator commands that change the primary or the members of a shard group. */
@NullMarked
package io.lynse.coordinator.admin;

import org.jspecify.annotations.NullMarked;
