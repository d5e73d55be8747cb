package io.lynse.engine.crash;

import io.lynse.testkit.disk.Change;
import io.lynse.testkit.disk.DiskWatcher;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Kills this process at the n-th disk operation of a phase: before the operation, after it, or
 * halfway through its write.
 */
final class KillPoint implements DiskWatcher {

    private final Path root;
    private final @Nullable Phase targetPhase;
    private final AtomicInteger remaining;
    private final Function<Path, Phase.Context> context;
    private final Runnable beforeKill;
    private final ThreadLocal<Boolean> dieAfter = ThreadLocal.withInitial(() -> false);

    /**
     * @param root the real data directory
     * @param targetPhase the phase to crash in, or null to never crash
     * @param nth the number of the operation, starting at 1
     * @param context returns the engine's context for a changed path, relative to the root
     * @param beforeKill runs immediately before the kill
     */
    KillPoint(
            Path root,
            @Nullable Phase targetPhase,
            int nth,
            Function<Path, Phase.Context> context,
            Runnable beforeKill) {
        this.root = root;
        this.targetPhase = targetPhase;
        this.remaining = new AtomicInteger(nth);
        this.context = context;
        this.beforeKill = beforeKill;
    }

    /** Counts an event that has no corresponding disk operation. */
    void reached(Phase phase) {
        if (phase == targetPhase && remaining.decrementAndGet() == 0) die();
    }

    @Override
    public boolean before(Change change) throws IOException {
        Path relative = root.relativize(change.path());
        if (targetPhase == null
                || Phase.of(change, relative, context.apply(relative)) != targetPhase) {
            return true;
        }
        int now = remaining.decrementAndGet();
        if (now > 0) return true;
        // Sizes and hash codes vary between runs, so they serve as a random choice among the three
        // cases.
        if (change instanceof Change.Write(Path path, long position, ByteBuffer from)
                && from.remaining() % 3 == 0) {
            writeHalf(path, position, from);
        }
        if (change.hashCode() % 2 == 0) die();
        dieAfter.set(true);
        return true;
    }

    @Override
    public void after(Change change) {
        if (dieAfter.get()) die();
    }

    private void writeHalf(Path path, long position, ByteBuffer from) throws IOException {
        try (var channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            channel.write(from.duplicate().limit(from.position() + from.remaining() / 2), position);
        }
        die();
    }

    private void die() {
        beforeKill.run();
        Sigkill.now();
    }
}
