package io.lynse.query.execution;

/**
 * The most that one step of a {@link ChunkScan} opens.
 *
 * <p>A scan that can stop early opens as many leaves in a step as in all steps before it, and
 * therefore at most twice the leaves that it needs. A remote step costs several round trips, so its
 * limit grows faster while most events are pruned.
 */
final class ScanWindow {
    private static final int BLOCKS_MAX = 64;
    private static final int LEAVES_MAX = 128;
    private static final int BLOCK_GROWTH = 4;
    private static final int SELECTIVE_GROWTH = 8;

    private int blocks;
    private int localLeaves;
    private int remoteLeaves;

    /**
     * @param hasSelector whether few chunks of each segment are expected to match
     */
    ScanWindow(boolean mayStopEarly, boolean hasSelector) {
        blocks = !mayStopEarly ? BLOCKS_MAX : hasSelector ? BLOCK_GROWTH : 1;
        localLeaves = mayStopEarly ? 0 : LEAVES_MAX;
        remoteLeaves = Math.max(localLeaves, hasSelector ? SELECTIVE_GROWTH : 0);
    }

    int remoteLeavesMax() {
        return Math.max(1, remoteLeaves);
    }

    int blocksMax() {
        return blocks;
    }

    /** Returns whether a step that has these leaves may take another one. */
    boolean hasRoom(int local, int remote) {
        return local < Math.max(1, localLeaves)
                && remote < remoteLeavesMax()
                && local + remote < LEAVES_MAX;
    }

    void onBlocksOpened() {
        blocks = Math.min(BLOCK_GROWTH * blocks, BLOCKS_MAX);
    }

    void onLeavesOpened(int local, int remote, boolean mostlyPruned) {
        localLeaves = Math.min(localLeaves + local, LEAVES_MAX);
        remoteLeaves =
                Math.min(remoteLeaves + (mostlyPruned ? SELECTIVE_GROWTH : 1) * remote, LEAVES_MAX);
    }
}
