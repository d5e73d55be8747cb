package io.lynse.testkit.disk;

import io.lynse.testkit.process.Repository;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;

/**
 * Simulates power failures. It records all changes to a directory tree that have not been fsynced,
 * and reverts some of them when the power fails:
 *
 * <ul>
 *   <li>File data is at risk until the file is fsynced. Each sector of {@value #SECTOR} bytes
 *       independently keeps or loses its changes. Lost appends either shorten the file or leave
 *       zeros.
 *   <li>Creations, renames and deletions are at risk until their directory is fsynced. A random
 *       suffix of them is lost.
 * </ul>
 *
 * As in POSIX, an fsync of a file does not make its directory entry durable, although some file
 * systems do so. Each directory loses changes independently.
 */
public final class PowerFailureDisk extends FaultInjectingDisk implements DiskWatcher {

    private static final int SECTOR = 512;

    /** The undo log for a file's unsynced writes. It follows the file through renames. */
    private static final class Content {
        long syncedBytes; // The file length at the last fsync.
        final List<Overwritten> unsynced = new ArrayList<>();

        Content(long syncedBytes) {
            this.syncedBytes = syncedBytes;
        }
    }

    private record Overwritten(long position, byte[] before) {}

    /** An unsynced directory change, with the information needed to undo it. */
    private sealed interface DirectoryChange {
        record Created(Path path) implements DirectoryChange {}

        /**
         * @param kept where the file is stored until its deletion is synced, or null for an empty
         *     directory
         */
        record Removed(Path path, @Nullable Path kept, @Nullable Content content)
                implements DirectoryChange {}

        /**
         * @param kept where the replaced file is stored, or null if the rename replaced nothing
         */
        record Renamed(Path from, Path to, @Nullable Path kept, @Nullable Content content)
                implements DirectoryChange {}
    }

    private final Path trash;
    private final Map<Path, Content> contents = new HashMap<>();
    private final Map<Path, List<DirectoryChange>> directoryChanges = new HashMap<>();
    private int trashCount;

    /**
     * @param trash an empty directory outside the tree, which stores deleted files
     * @param syncTakesEffect selects the fsync calls that take effect. Returning false simulates a
     *     missing fsync.
     */
    public PowerFailureDisk(Path trash, Predicate<Change> syncTakesEffect) {
        super(SECTOR, syncTakesEffect);
        this.trash = trash;
    }

    @Override
    public synchronized boolean before(Change change) throws IOException {
        admit(change);
        Path path = change.path();
        switch (change) {
            case Change.Create _ -> {
                recordChange(path, new DirectoryChange.Created(path));
                contents.put(path, new Content(0));
            }
            case Change.MakeDirectory _ -> recordChange(path, new DirectoryChange.Created(path));
            case Change.Write write -> {
                checkSpace(write, path.toFile().length());
                recordOverwrite(path, write.position(), write.from().remaining());
            }
            case Change.Truncate(Path _, long bytes) -> recordTruncation(path, bytes);
            case Change.Sync _ -> {
                if (effectiveFsyncs().test(change)) contents.remove(path);
            }
            case Change.SyncDirectory _ -> {
                if (effectiveFsyncs().test(change)) directoryChanges.remove(path);
            }
            case Change.Delete _ -> {
                recordChange(
                        path,
                        new DirectoryChange.Removed(
                                path, moveToTrash(path), contents.remove(path)));
                return false;
            }
            case Change.DeleteDirectory _ ->
                    recordChange(path, new DirectoryChange.Removed(path, null, null));
            case Change.Rename(Path _, Path to) -> {
                Path kept = Files.exists(to) ? moveToTrash(to) : null;
                recordChange(
                        path, new DirectoryChange.Renamed(path, to, kept, contents.remove(to)));
                Content content = contents.remove(path);
                if (content != null) contents.put(to, content);
            }
        }
        return true;
    }

    /** Reverts a random part of the unsynced changes and makes the disk usable again. */
    public synchronized void restorePower(Random random) throws IOException {
        var directories = new ArrayList<>(directoryChanges.entrySet());
        // Parents first.
        directories.sort(Comparator.comparing(changes -> changes.getKey().getNameCount()));
        for (Map.Entry<Path, List<DirectoryChange>> changes : directories) {
            revertDirectoryChanges(changes.getValue(), random);
        }
        int lossMode = random.nextInt(4);
        for (Map.Entry<Path, Content> file : contents.entrySet()) {
            if (Files.exists(file.getKey())) {
                revertWrites(file.getKey(), file.getValue(), lossMode, random);
            }
        }
        directoryChanges.clear();
        contents.clear();
        restorePower();
    }

    private void recordChange(Path path, DirectoryChange change) {
        directoryChanges.computeIfAbsent(path.getParent(), _ -> new ArrayList<>()).add(change);
    }

    private Path moveToTrash(Path path) throws IOException {
        return Files.move(path, trash.resolve("kept-" + trashCount++));
    }

    private Content content(Path path) throws IOException {
        Content known = contents.get(path);
        if (known != null) return known;
        var durable = new Content(Files.size(path));
        contents.put(path, durable);
        return durable;
    }

    private void recordOverwrite(Path path, long position, int bytes) throws IOException {
        Content content = content(path);
        long overlap = Math.min(position + bytes, content.syncedBytes) - position;
        if (overlap > 0) {
            content.unsynced.add(new Overwritten(position, read(path, position, (int) overlap)));
        }
    }

    private void recordTruncation(Path path, long bytes) throws IOException {
        Content content = content(path);
        long removedBytes = content.syncedBytes - bytes;
        if (removedBytes > 0) {
            content.unsynced.add(new Overwritten(bytes, read(path, bytes, (int) removedBytes)));
        }
    }

    private static byte[] read(Path path, long position, int bytes) throws IOException {
        ByteBuffer into = ByteBuffer.allocate(bytes);
        try (var channel = FileChannel.open(path)) {
            while (into.hasRemaining() && channel.read(into, position + into.position()) > 0) {}
        }
        return into.array();
    }

    private void revertDirectoryChanges(List<DirectoryChange> changes, Random random)
            throws IOException {
        int kept = random.nextInt(changes.size() + 1);
        for (DirectoryChange change : changes.subList(kept, changes.size()).reversed()) {
            switch (change) {
                case DirectoryChange.Created(Path path) -> Repository.deleteAll(path);
                case DirectoryChange.Removed(Path path, Path file, Content content) -> {
                    // The parent directory was lost, and its contents with it.
                    if (!Files.exists(path.getParent())) continue;
                    if (file == null) {
                        Files.createDirectories(path);
                    } else {
                        restore(file, path, content);
                    }
                }
                case DirectoryChange.Renamed(Path from, Path to, Path file, Content content) -> {
                    if (!Files.exists(to)) continue;
                    restore(to, from, contents.remove(to));
                    if (file != null) restore(file, to, content);
                }
            }
        }
    }

    private void restore(Path from, Path to, @Nullable Content content) throws IOException {
        if (!Files.exists(from)) return;
        Files.move(from, to);
        if (content != null) contents.put(to, content);
    }

    private void revertWrites(Path path, Content content, int lossMode, Random random)
            throws IOException {
        if (lossMode == 0) return; // All writes reached the disk.
        byte[] now = Files.readAllBytes(path);
        byte[] before = Arrays.copyOf(now, (int) Math.max(content.syncedBytes, now.length));
        for (Overwritten part : content.unsynced.reversed()) {
            System.arraycopy(part.before, 0, before, (int) part.position, part.before.length);
        }
        before = Arrays.copyOf(before, (int) content.syncedBytes);
        double lossProbability = lossMode == 1 ? 1 : lossMode == 2 ? 0.5 : 0.05;
        byte[] after = Arrays.copyOf(now, Math.max(now.length, before.length));
        revertSectors(after, before, lossProbability, random);
        int length = after.length;
        if (lossMode == 1) {
            length = before.length;
        } else if (now.length > before.length && random.nextBoolean()) {
            length = before.length + random.nextInt(now.length - before.length + 1);
        }
        Files.write(path, Arrays.copyOf(after, length), StandardOpenOption.TRUNCATE_EXISTING);
    }
}
