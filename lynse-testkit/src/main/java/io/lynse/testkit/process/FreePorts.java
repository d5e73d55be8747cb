package io.lynse.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Finds HTTP ports whose gRPC port (10000 above) is free too. Both lie below the range from which the system gives ports to
 * outgoing connections (32768 and up), so that none of those takes one between the look and the start.
 *
 * <p>A port is given out once, and to one of all the JVMs that test on this machine at the same time: a lock on a file keeps it until that JVM
 * ends. Else another's node could take the port of one that is killed and not started again yet.
 */
public final class FreePorts {

    private static final int LOWEST = 12_000;
    private static final int HIGHEST = 22_000;
    private static final int GRPC_OFFSET = 10_000;
    private static final int ATTEMPTS = 10_000;

    private static final Path LOCKS = Path.of(System.getProperty("java.io.tmpdir"), "lynse-test-ports-" + System.getProperty("user.name"));
    private static final Map<Integer, FileLock> OURS = new HashMap<>();

    private FreePorts() {}

    public static synchronized List<Integer> find(int count) {
        var random = new Random();
        var found = new ArrayList<Integer>();
        for (int attempt = 0; attempt < ATTEMPTS && found.size() < count; attempt++) {
            int port = random.nextInt(LOWEST, HIGHEST);
            if (!OURS.containsKey(port) && take(port)) found.add(port);
        }
        if (found.size() < count) throw new IllegalStateException("found only " + found.size() + " free ports");
        return List.copyOf(found);
    }

    /** Whether an HTTP port and the gRPC port that belongs to it can be listened on, now and until this JVM ends. */
    public static synchronized boolean take(int port) {
        return keep(port) && keep(port + GRPC_OFFSET) && isFree(port) && isFree(port + GRPC_OFFSET);
    }

    private static boolean keep(int port) {
        if (OURS.containsKey(port)) return true;
        FileLock lock = lock(port);
        if (lock != null) OURS.put(port, lock);
        return lock != null;
    }

    /** @return null: another JVM has it */
    private static @Nullable FileLock lock(int port) {
        try {
            Files.createDirectories(LOCKS);
            FileChannel file = FileChannel.open(LOCKS.resolve(Integer.toString(port)), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            FileLock lock = file.tryLock();
            if (lock == null) file.close();
            return lock;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
