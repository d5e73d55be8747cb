/**
 * The write path of a shard node: encodes, validates and submits log entries. Start at {@link
 * io.lynse.shard.entry.EntryWriter}.
 */
@NullMarked
package io.lynse.shard.entry;

import org.jspecify.annotations.NullMarked;
