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

/** An in-memory disk that loses unsynced changes in a simulated power failure. Each sector of {@value #SECTOR} bytes independently keeps or loses its writes. A random prefix of the unsynced creations, renames and deletions survives. */
public final class FaultyDisk extends FaultInjectingDisk {

    private static final int SECTOR = 32;

    private static final class Content {
        byte[] now = new byte[0];
        byte[] forced = new byte[0];
        /** The sectors that the next fsync writes. */
        BitSet dirty = new BitSet();

        Content copy() {
            var copy = new Content();
            copy.now = now.clone();
            copy.forced = forced.clone();
            copy.dirty = (BitSet) dirty.clone();
            return copy;
        }

        void changed(int from, int to) {
            dirty.set(from / SECTOR, (to + SECTOR - 1) / SECTOR);
        }

        void force() {
            forced = Arrays.copyOf(forced, now.length);
            dirty.stream().map(sector -> sector * SECTOR).filter(from -> from < now.length)
                    .forEach(from -> System.arraycopy(now, from, forced, from, Math.min(SECTOR, now.length - from)));
            dirty.clear();
        }
    }

    /** A directory change, applied to the map from file names to inode numbers. */
    private interface NameChange {
        void apply(Map<String, Integer> names);
    }

    private final Map<Integer, Content> contents = new HashMap<>();
    private final Map<String, Integer> names = new TreeMap<>();
    private final Map<String, Integer> forcedNames = new TreeMap<>();
    private final List<NameChange> unforced = new ArrayList<>();
    private int created;
    private boolean failNextForce;
    private volatile Runnable beforeOpen = () -> {};
    private volatile Runnable beforeForce = () -> {};

    public FaultyDisk() {
        super(SECTOR, _ -> true);
    }

    /** Makes fsync report success without making any data durable. */
    public FaultyDisk ignoringForce() {
        setEffectiveFsyncs(change -> !(change instanceof Change.Force));
        return this;
    }

    public synchronized void failNextForce() {
        failNextForce = true;
    }

    /** Returns a possible state of this disk after a power failure. */
    public synchronized FaultyDisk afterPowerCut(Random random) {
        var disk = new FaultyDisk();
        disk.names.putAll(forcedNames);
        for (NameChange change : unforced.subList(0, random.nextInt(unforced.size() + 1))) change.apply(disk.names);
        disk.forcedNames.putAll(disk.names);
        int fate = random.nextInt(4);
        for (int number : disk.names.values()) {
            var left = new Content();
            left.now = survivor(Objects.requireNonNull(contents.get(number)), fate, random);
            left.forced = left.now.clone();
            disk.contents.put(number, left);
        }
        disk.created = created;
        disk.setEffectiveFsyncs(effectiveFsyncs());
        return disk;
    }

    /** Returns the state of this disk after a process crash. All data is present, but unsynced data is still not durable. */
    public synchronized FaultyDisk afterKill() {
        var disk = new FaultyDisk();
        disk.names.putAll(names);
        disk.forcedNames.putAll(forcedNames);
        disk.unforced.addAll(unforced);
        contents.forEach((number, content) -> disk.contents.put(number, content.copy()));
        disk.created = created;
        disk.setEffectiveFsyncs(effectiveFsyncs());
        return disk;
    }

    private byte[] survivor(Content content, int fate, Random random) {
        return switch (fate) {
            case 0 -> content.now.clone(); // All writes reached the disk.
            case 1 -> content.forced.clone(); // No unsynced write reached the disk.
            default -> mixture(content, fate == 2 ? 0.5 : 0.05, random);
        };
    }

    private byte[] mixture(Content content, double lost, Random random) {
        byte[] bytes = content.now.clone();
        revertSectors(bytes, content.forced, lost, random);
        return bytes;
    }

    public synchronized void flip(String name, int offset, int mask) {
        content(name).now[offset] ^= (byte) mask;
        content(name).changed(offset, offset + 1);
    }

    public synchronized void shorten(String name, int bytes) {
        Content content = content(name);
        content.now = Arrays.copyOf(content.now, bytes);
    }

    public synchronized byte[] bytes(String name) {
        return content(name).now.clone();
    }

    private Content content(String name) {
        Integer number = names.get(name);
        if (number == null) throw new IllegalArgumentException(name);
        return Objects.requireNonNull(contents.get(number));
    }

    private void changeName(Change described, NameChange change) throws IOException {
        admit(described);
        change.apply(names);
        unforced.add(change);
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

    public void beforeForce(Runnable hook) {
        beforeForce = hook;
    }

    public MemoryFile open(String name) throws IOException {
        beforeOpen.run();
        return opened(name);
    }

    private synchronized MemoryFile opened(String name) throws IOException {
        if (!names.containsKey(name)) throw new FileNotFoundException(name);
        return new MemoryFile(pathOf(name), content(name));
    }

    public synchronized void rename(String from, String to) throws IOException {
        if (!names.containsKey(from)) throw new FileNotFoundException(from);
        changeName(new Change.Rename(pathOf(from), pathOf(to)), files -> {
            Integer number = files.remove(from);
            if (number != null) files.put(to, number);
        });
    }

    public synchronized void delete(String name) throws IOException {
        if (!names.containsKey(name)) throw new FileNotFoundException(name);
        changeName(new Change.Delete(pathOf(name)), files -> files.remove(name));
    }

    public synchronized void forceDirectory() throws IOException {
        admit(new Change.ForceDirectory(pathOf("")));
        unforced.clear();
        forcedNames.clear();
        forcedNames.putAll(names);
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
                return content.now.length;
            }
        }

        public void read(ByteBuffer into, long position) {
            synchronized (FaultyDisk.this) {
                int length = Math.min(into.remaining(), content.now.length - (int) position);
                if (length > 0) into.put(content.now, (int) position, length);
            }
        }

        public void write(ByteBuffer from, long position) throws IOException {
            synchronized (FaultyDisk.this) {
                var write = new Change.Write(path, position, from.asReadOnlyBuffer());
                admit(write);
                checkSpace(write, content.now.length);
                int end = (int) position + from.remaining();
                if (end > content.now.length) content.now = Arrays.copyOf(content.now, end);
                from.get(content.now, (int) position, from.remaining());
                content.changed((int) position, end);
            }
        }

        public void force() throws IOException {
            beforeForce.run();
            synchronized (FaultyDisk.this) {
                var fsync = new Change.Force(path);
                admit(fsync);
                if (failNextForce) {
                    failNextForce = false;
                    content.dirty.clear(); // As on Linux, the data stays in the page cache but no later fsync writes it.
                    throw new IOException("the disk reported an error");
                }
                if (effectiveFsyncs().test(fsync)) content.force();
            }
        }
    }
}
