/** What the rows of a collection sum up to, for the members of a shard group to hold against each other. */
@NullMarked
package io.lynse.engine.checksum;

import org.jspecify.annotations.NullMarked;
