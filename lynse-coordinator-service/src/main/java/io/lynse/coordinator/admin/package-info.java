/**
 * Operator commands that change a shard group's primary, its members and their addresses, or {@code
 * min_active_members}.
 */
@NullMarked
package io.lynse.coordinator.admin;

import org.jspecify.annotations.NullMarked;
