package io.lynse.storage.apply;

/**
 * Determines when a log entry is committed and may be applied. The rule is persistent, so an engine
 * reopens with the same rule.
 */
public sealed interface CommitRule {

    /**
     * For a standalone node: an entry is committed when it is locally durable. A new data directory
     * starts with this rule.
     */
    record WhenDurable() implements CommitRule {}

    /**
     * For a shard group member: an entry is committed when {@link ReplicatedLog#commitUpTo} has
     * covered it and it is locally durable.
     */
    record WhenReplicated() implements CommitRule {}
}
