package io.lynse.tests.faults;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;

/**
 * A link that delays the Ethernet frames of one direction, for kernels without netem. Its ends are
 * two TAP devices, between which a thread for each direction copies the frames. Unlike a TCP proxy,
 * it keeps TCP end to end, so handshakes, acknowledgements and resets are delayed too. Requires
 * 64-bit Linux and root.
 */
final class DelayedLink implements AutoCloseable {

    private static final int O_RDWR = 2;
    private static final long TUNSETIFF = 0x400454ca;
    private static final short IFF_TAP_WITHOUT_HEADER = 0x1002;
    private static final int IFREQ_BYTES = 40;
    private static final int IFREQ_FLAGS_OFFSET = 16;
    private static final short POLLIN = 1;
    private static final int FRAME_BYTES_MAX = 2048;

    /** How soon an idle thread notices that the link is closed. */
    private static final long IDLE_WAIT_NANOS = Duration.ofMillis(100).toNanos();

    private static final MethodHandle OPEN = function("open", JAVA_INT, ADDRESS, JAVA_INT);
    private static final MethodHandle IOCTL =
            function("ioctl", JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS);
    private static final MethodHandle PPOLL =
            function("ppoll", JAVA_INT, ADDRESS, JAVA_LONG, ADDRESS, ADDRESS);
    private static final MethodHandle READ =
            function("read", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
    private static final MethodHandle WRITE =
            function("write", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
    private static final MethodHandle CLOSE = function("close", JAVA_INT, JAVA_INT);

    private record Frame(byte[] bytes, long dueNanos) {}

    private final int sender;
    private final int receiver;
    private final List<Thread> threads;
    private volatile boolean closed;

    private DelayedLink(int sender, int receiver, Duration delay) {
        this.sender = sender;
        this.receiver = receiver;
        Thread.Builder builder = Thread.ofPlatform().daemon().name("delayed-link");
        threads =
                List.of(
                        builder.start(() -> forward(sender, receiver, delay.toNanos())),
                        builder.start(() -> forward(receiver, sender, 0)));
    }

    /** Creates the two devices in the host's namespace. They can then move to other namespaces. */
    static DelayedLink open(String sender, String receiver, Duration delay) throws IOException {
        int first = createTap(sender);
        try {
            return new DelayedLink(first, createTap(receiver), delay);
        } catch (IOException failed) {
            call(CLOSE, first);
            throw failed;
        }
    }

    private static int createTap(String name) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) call(OPEN, arena.allocateFrom("/dev/net/tun"), O_RDWR);
            if (descriptor < 0) throw new IOException("cannot open /dev/net/tun");
            MemorySegment request = arena.allocate(IFREQ_BYTES, Long.BYTES);
            request.setString(0, name);
            request.set(JAVA_SHORT, IFREQ_FLAGS_OFFSET, IFF_TAP_WITHOUT_HEADER);
            if ((int) call(IOCTL, descriptor, TUNSETIFF, request) < 0) {
                call(CLOSE, descriptor);
                throw new IOException("cannot create the TAP device " + name);
            }
            return descriptor;
        }
    }

    private void forward(int from, int to, long delayNanos) {
        var waiting = new ArrayDeque<Frame>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(FRAME_BYTES_MAX);
            MemorySegment timespec = arena.allocate(JAVA_LONG, 2);
            MemorySegment pollfd = arena.allocate(JAVA_INT, 2);
            pollfd.set(JAVA_INT, 0, from);
            pollfd.set(JAVA_SHORT, Integer.BYTES, POLLIN);
            while (!closed) {
                long wait =
                        waiting.isEmpty()
                                ? IDLE_WAIT_NANOS
                                : waiting.getFirst().dueNanos() - System.nanoTime();
                timespec.setAtIndex(JAVA_LONG, 1, Math.clamp(wait, 0, IDLE_WAIT_NANOS));
                if ((int) PPOLL.invokeExact(pollfd, 1L, timespec, MemorySegment.NULL) > 0) {
                    long size = (long) READ.invokeExact(from, buffer, buffer.byteSize());
                    if (size > 0) {
                        waiting.add(
                                new Frame(
                                        buffer.asSlice(0, size).toArray(JAVA_BYTE),
                                        System.nanoTime() + delayNanos));
                    }
                }
                while (!waiting.isEmpty()
                        && waiting.getFirst().dueNanos() - System.nanoTime() <= 0) {
                    byte[] bytes = waiting.remove().bytes();
                    buffer.copyFrom(MemorySegment.ofArray(bytes));
                    // A device that is down rejects the frame, which is then lost.
                    long _ = (long) WRITE.invokeExact(to, buffer, (long) bytes.length);
                }
            }
        } catch (Throwable failure) {
            throw new IllegalStateException("the link has stopped forwarding", failure);
        }
    }

    private static MethodHandle function(
            String name, MemoryLayout result, MemoryLayout... arguments) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, arguments));
    }

    private static Object call(MethodHandle function, Object... arguments) {
        try {
            return function.invokeWithArguments(arguments);
        } catch (Throwable failure) {
            throw new IllegalStateException(failure);
        }
    }

    /** Deletes both devices. */
    @Override
    public void close() {
        closed = true;
        try {
            for (Thread thread : threads) thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
        call(CLOSE, sender);
        call(CLOSE, receiver);
    }
}
