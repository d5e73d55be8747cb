package io.lynse.engine.crash;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Starts a main class from the test class path in a child JVM. */
public final class ChildJvm {

    private static final int FAILED = 1;
    private static final int HUNG = 2;

    private ChildJvm() {}

    /** Starts the child with standard error merged into standard output. */
    public static Process start(Class<?> main, int heapMib, String... arguments)
            throws IOException {
        // The child runs for only a second or two.
        return start(List.of("-XX:TieredStopAtLevel=1"), main, heapMib, arguments);
    }

    /** Starts the child with additional JVM options. */
    public static Process start(
            List<String> options, Class<?> main, int heapMib, String... arguments)
            throws IOException {
        var command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx" + heapMib + "m",
                                "-ea:io.lynse...",
                                "-XX:+UseSerialGC",
                                "-XX:+ExitOnOutOfMemoryError",
                                "--enable-native-access=ALL-UNNAMED",
                                "--sun-misc-unsafe-memory-access=allow",
                                "--add-modules",
                                "jdk.incubator.vector",
                                "-cp",
                                System.getProperty("java.class.path")));
        command.addAll(options);
        command.add(main.getName());
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    /**
     * Runs the main method of a child and then halts. An exception or a timeout gives a non-zero
     * exit code, and a timeout also prints a thread dump.
     */
    public static void runWithTimeout(Duration timeout, Runnable main) {
        Thread.ofPlatform()
                .daemon()
                .name("watchdog")
                .start(() -> {
                    LockSupport.parkNanos(timeout.toNanos());
                    throw haltWithThreadDump("main method");
                });
        try {
            main.run();
        } catch (Throwable failed) {
            failed.printStackTrace(System.out);
            Runtime.getRuntime().halt(FAILED);
        }
        Runtime.getRuntime().halt(0);
    }

    /** Prints a thread dump and halts this process. */
    static IllegalStateException haltWithThreadDump(String what) {
        System.out.println("timed out: " + what);
        Thread.getAllStackTraces()
                .forEach((thread, stack) -> {
                    System.out.println(thread);
                    for (StackTraceElement frame : stack) {
                        System.out.println("    " + frame);
                    }
                });
        Runtime.getRuntime().halt(HUNG);
        return new IllegalStateException(what);
    }
}
