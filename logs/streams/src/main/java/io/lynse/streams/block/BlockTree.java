package io.lynse.streams.block;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The blocks of one stream, oldest first. Immutable.
 *
 * <p>This is a crit-bit tree over the blocks' first sequence numbers, so it needs no rebalancing.
 * Its depth is logarithmic for blocks of similar size, and never exceeds 64. A change copies one
 * path. Each node has the {@link BlockTotals} of its blocks, so a search costs what it finds.
 */
sealed interface BlockTree {
    BlockTree EMPTY = new NoBlocks(BlockTotals.NONE);

    BlockTotals totals();

    /** Occurs only as a root. */
    record NoBlocks(BlockTotals totals) implements BlockTree {}

    record OneBlock(EventBlock block, BlockTotals totals) implements BlockTree {}

    /**
     * @param split the common prefix of all keys, followed by a one and then zeros. The keys of
     *     {@code older} are lower, and those of {@code newer} are not.
     */
    record Fork(long split, BlockTree older, BlockTree newer, BlockTotals totals)
            implements BlockTree {}

    default boolean isEmpty() {
        return this instanceof NoBlocks;
    }

    /** Adds a block, or replaces the block with the same first sequence number. */
    default BlockTree with(EventBlock block) {
        long key = block.firstSequence();
        return switch (this) {
            case NoBlocks _ -> leaf(block);
            case OneBlock(EventBlock other, _) ->
                    other.firstSequence() == key ? leaf(block) : join(other.firstSequence(), block);
            case Fork(long split, BlockTree older, BlockTree newer, _) -> {
                if (Long.highestOneBit(key ^ split) > Long.lowestOneBit(split))
                    yield join(split, block);
                yield key < split
                        ? fork(split, older.with(block), newer)
                        : fork(split, older, newer.with(block));
            }
        };
    }

    /** Adds a block whose key does not have the prefix of this tree. */
    private BlockTree join(long prefix, EventBlock block) {
        long key = block.firstSequence();
        long split = Math.max(key, prefix) & -Long.highestOneBit(key ^ prefix);
        return key < split ? fork(split, leaf(block), this) : fork(split, this, leaf(block));
    }

    default BlockTree without(long firstSequence) {
        return switch (this) {
            case NoBlocks _ -> this;
            case OneBlock(EventBlock block, _) ->
                    block.firstSequence() == firstSequence ? EMPTY : this;
            case Fork(long split, BlockTree older, BlockTree newer, _) ->
                    firstSequence < split
                            ? fork(split, older.without(firstSequence), newer)
                            : fork(split, older, newer.without(firstSequence));
        };
    }

    private static BlockTree leaf(EventBlock block) {
        return new OneBlock(block, BlockTotals.of(block));
    }

    private static BlockTree fork(long split, BlockTree older, BlockTree newer) {
        if (older.isEmpty()) return newer;
        if (newer.isEmpty()) return older;
        return new Fork(split, older, newer, older.totals().plus(newer.totals()));
    }

    /** Returns the last block that starts at or before the sequence number, or null. */
    default @Nullable EventBlock floor(long sequence) {
        return switch (this) {
            case NoBlocks _ -> null;
            case OneBlock(EventBlock block, _) -> block.firstSequence() <= sequence ? block : null;
            case Fork(long split, BlockTree older, BlockTree newer, _) -> {
                EventBlock found = sequence < split ? null : newer.floor(sequence);
                yield found != null ? found : older.floor(sequence);
            }
        };
    }

    default @Nullable EventBlock find(long firstSequence) {
        EventBlock block = floor(firstSequence);
        return block != null && block.firstSequence() == firstSequence ? block : null;
    }

    /** Returns the block that receives the next events, or null if all blocks are sealed. */
    default @Nullable EventBlock openBlock() {
        EventBlock last = floor(Long.MAX_VALUE);
        return last == null || last.sealed() ? null : last;
    }

    /**
     * Returns the matching blocks, oldest first.
     *
     * @param matches if it accepts the totals of a block, it must accept all totals that include
     *     the block
     */
    default List<EventBlock> select(Predicate<BlockTotals> matches) {
        var blocks = new ArrayList<EventBlock>();
        collect(matches, blocks);
        return blocks;
    }

    private void collect(Predicate<BlockTotals> matches, List<EventBlock> blocks) {
        if (!matches.test(totals())) return;
        switch (this) {
            case NoBlocks _ -> {}
            case OneBlock(EventBlock block, _) -> blocks.add(block);
            case Fork(_, BlockTree older, BlockTree newer, _) -> {
                older.collect(matches, blocks);
                newer.collect(matches, blocks);
            }
        }
    }
}
