/** Tests operator commands that change the members or the primary of a shard group. */
@NullMarked
package io.lynse.tests.processes.membership;

import org.jspecify.annotations.NullMarked;
