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

    ScanWindow(boolean mayStopEarly) {
        blocks = mayStopEarly ? 1 : BLOCKS_MAX;
        localLeaves = mayStopEarly ? 0 : LEAVES_MAX;
        remoteLeaves = localLeaves;
    }

    int blocksMax() {
        return blocks;
    }

    /** Returns whether a step that has these leaves may take another one. */
    boolean hasRoom(int local, int remote) {
        return local < Math.max(1, localLeaves)
                && remote < Math.max(1, remoteLeaves)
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
