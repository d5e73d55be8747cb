package io.lynse.engine.vector.hnsw;

import io.lynse.memory.MemoryAccount;

import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.util.IORunnable;

import java.io.IOException;

/** Memory that a graph build holds in the memory pool. */
record BuildMemory(MemoryAccount account, long bytes) implements AutoCloseable {

    private static final long CHECK_MILLIS = 20;

    /**
     * Claims the memory, and waits until running requests have released enough of theirs. The claim
     * comes first, because a steady load would otherwise starve the build.
     *
     * @param checkAborted throws if the build has been cancelled
     */
    static BuildMemory await(MemoryAccount account, long bytes, IORunnable checkAborted)
            throws IOException {
        var memory = new BuildMemory(account, bytes);
        account.add(bytes);
        boolean granted = false;
        try {
            while (account.awaitsRelease()) {
                checkAborted.run();
                Thread.sleep(CHECK_MILLIS);
            }
            granted = true;
            return memory;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new MergePolicy.MergeAbortedException("interrupted while waiting for memory");
        } finally {
            if (!granted) memory.close();
        }
    }

    @Override
    public void close() {
        account.release(bytes);
    }
}
