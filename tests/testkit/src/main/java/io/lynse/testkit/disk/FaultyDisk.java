package io.lynse.testkit.disk;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;

/**
 * An in-memory disk that loses unsynced changes in a simulated power failure. Each sector of
 * {@value #SECTOR} bytes independently keeps or loses its writes. A random prefix of the unsynced
 * creations, renames and deletions survives.
 */
public final class FaultyDisk extends FaultInjectingDisk {

    private static final int SECTOR = 32;

    private static final class Content {
        byte[] current = new byte[0];
        byte[] synced = new byte[0];

        /** The sectors that the next fsync writes. */
        BitSet dirty = new BitSet();

        Content copy() {
            var copy = new Content();
            copy.current = current.clone();
            copy.synced = synced.clone();
            copy.dirty = (BitSet) dirty.clone();
            return copy;
        }

        void markDirty(int from, int to) {
            dirty.set(from / SECTOR, (to + SECTOR - 1) / SECTOR);
        }

        void sync() {
            synced = Arrays.copyOf(synced, current.length);
            dirty.stream()
                    .map(sector -> sector * SECTOR)
                    .filter(from -> from < current.length)
                    .forEach(from ->
                            System.arraycopy(
                                    current,
                                    from,
                                    synced,
                                    from,
                                    Math.min(SECTOR, current.length - from)));
            dirty.clear();
        }
    }

    /** A directory change, applied to the map from file names to inode numbers. */
    private interface DirectoryChange {
        void apply(Map<String, Integer> names);
    }

    private final Map<Integer, Content> contents = new HashMap<>();
    private final Map<String, Integer> names = new TreeMap<>();
    private final Map<String, Integer> syncedNames = new TreeMap<>();
    private final List<DirectoryChange> unsyncedChanges = new ArrayList<>();
    private int created;
    private boolean failNextSync;
    private volatile Runnable beforeOpen = () -> {};
    private volatile Runnable beforeSync = () -> {};

    public FaultyDisk() {
        super(SECTOR, _ -> true);
    }

    /** Makes fsync report success without making any data durable. */
    public FaultyDisk ignoringSync() {
        setEffectiveFsyncs(change -> !(change instanceof Change.Sync));
        return this;
    }

    public synchronized void failNextSync() {
        failNextSync = true;
    }

    /** Returns a possible state of this disk after a power failure. */
    public synchronized FaultyDisk afterPowerCut(Random random) {
        var disk = new FaultyDisk();
        disk.names.putAll(syncedNames);
        for (DirectoryChange change :
                unsyncedChanges.subList(0, random.nextInt(unsyncedChanges.size() + 1))) {
            change.apply(disk.names);
        }
        disk.syncedNames.putAll(disk.names);
        int lossMode = random.nextInt(4);
        for (int number : disk.names.values()) {
            var survived = new Content();
            survived.current =
                    survivingBytes(Objects.requireNonNull(contents.get(number)), lossMode, random);
            survived.synced = survived.current.clone();
            disk.contents.put(number, survived);
        }
        disk.created = created;
        disk.setEffectiveFsyncs(effectiveFsyncs());
        return disk;
    }

    /**
     * Returns the state of this disk after a process crash. All data is present, but unsynced data
     * is still not durable.
     */
    public synchronized FaultyDisk afterKill() {
        var disk = new FaultyDisk();
        disk.names.putAll(names);
        disk.syncedNames.putAll(syncedNames);
        disk.unsyncedChanges.addAll(unsyncedChanges);
        contents.forEach((number, content) -> disk.contents.put(number, content.copy()));
        disk.created = created;
        disk.setEffectiveFsyncs(effectiveFsyncs());
        return disk;
    }

    private byte[] survivingBytes(Content content, int lossMode, Random random) {
        return switch (lossMode) {
            case 0 -> content.current.clone(); // All writes reached the disk.
            case 1 -> content.synced.clone(); // No unsynced write reached the disk.
            default -> loseSectors(content, lossMode == 2 ? 0.5 : 0.05, random);
        };
    }

    private byte[] loseSectors(Content content, double lossProbability, Random random) {
        byte[] bytes = content.current.clone();
        revertSectors(bytes, content.synced, lossProbability, random);
        return bytes;
    }

    public synchronized void flip(String name, int offset, int mask) {
        content(name).current[offset] ^= (byte) mask;
        content(name).markDirty(offset, offset + 1);
    }

    public synchronized void shorten(String name, int bytes) {
        Content content = content(name);
        content.current = Arrays.copyOf(content.current, bytes);
    }

    public synchronized byte[] bytes(String name) {
        return content(name).current.clone();
    }

    private Content content(String name) {
        Integer number = names.get(name);
        if (number == null) throw new IllegalArgumentException(name);
        return Objects.requireNonNull(contents.get(number));
    }

    private void changeName(Change described, DirectoryChange change) throws IOException {
        admit(described);
        change.apply(names);
        unsyncedChanges.add(change);
    }

    public synchronized List<String> list() {
        return List.copyOf(names.keySet());
    }

    public synchronized MemoryFile create(String name) throws IOException {
        int number = created++;
        contents.put(number, new Content());
        changeName(new Change.Create(pathOf(name)), files -> files.put(name, number));
        return new MemoryFile(pathOf(name), content(name));
    }

    /** Sets a hook that runs on the calling thread before each file is opened. */
    public void beforeOpen(Runnable hook) {
        beforeOpen = hook;
    }

    public void beforeSync(Runnable hook) {
        beforeSync = hook;
    }

    public MemoryFile open(String name) throws IOException {
        beforeOpen.run();
        return openFile(name);
    }

    private synchronized MemoryFile openFile(String name) throws IOException {
        if (!names.containsKey(name)) throw new FileNotFoundException(name);
        return new MemoryFile(pathOf(name), content(name));
    }

    public synchronized void rename(String from, String to) throws IOException {
        if (!names.containsKey(from)) throw new FileNotFoundException(from);
        changeName(
                new Change.Rename(pathOf(from), pathOf(to)),
                files -> {
                    Integer number = files.remove(from);
                    if (number != null) files.put(to, number);
                });
    }

    public synchronized void delete(String name) throws IOException {
        if (!names.containsKey(name)) throw new FileNotFoundException(name);
        changeName(new Change.Delete(pathOf(name)), files -> files.remove(name));
    }

    public synchronized void forceDirectory() throws IOException {
        admit(new Change.SyncDirectory(pathOf("")));
        unsyncedChanges.clear();
        syncedNames.clear();
        syncedNames.putAll(names);
    }

    public String path(String name) {
        return "/log/" + name;
    }

    private Path pathOf(String name) {
        return Path.of(path(name));
    }

    /** An open file. Positions are byte offsets from its start. */
    public final class MemoryFile {

        private final Path path;
        private final Content content;

        private MemoryFile(Path path, Content content) {
            this.path = path;
            this.content = content;
        }

        public long size() {
            synchronized (FaultyDisk.this) {
                return content.current.length;
            }
        }

        public void read(ByteBuffer into, long position) {
            synchronized (FaultyDisk.this) {
                int length = Math.min(into.remaining(), content.current.length - (int) position);
                if (length > 0) into.put(content.current, (int) position, length);
            }
        }

        public void write(ByteBuffer from, long position) throws IOException {
            synchronized (FaultyDisk.this) {
                var write = new Change.Write(path, position, from.asReadOnlyBuffer());
                admit(write);
                checkSpace(write, content.current.length);
                int end = (int) position + from.remaining();
                if (end > content.current.length) {
                    content.current = Arrays.copyOf(content.current, end);
                }
                from.get(content.current, (int) position, from.remaining());
                content.markDirty((int) position, end);
            }
        }

        public void force() throws IOException {
            beforeSync.run();
            synchronized (FaultyDisk.this) {
                var fsync = new Change.Sync(path);
                admit(fsync);
                if (failNextSync) {
                    failNextSync = false;
                    // As on Linux, the data stays in the page cache but no later fsync writes it.
                    content.dirty.clear();
                    throw new IOException("the disk reported an error");
                }
                if (effectiveFsyncs().test(fsync)) content.sync();
            }
        }
    }
}
