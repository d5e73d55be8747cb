package io.lynse.coordinator.app;

import java.util.function.Supplier;

/**
 * Lets SIGTERM interrupt a blocked startup. Spring's shutdown hook waits for startup to finish,
 * which can take a long time if the coordinator is waiting for other nodes.
 */
public final class StartupInterrupter {

    private StartupInterrupter() {}

    /** Runs a startup step, and interrupts it if the JVM begins to shut down. */
    public static <T> T runInterruptibly(Supplier<T> step) {
        Thread starting = Thread.currentThread();
        var hook = new Thread(starting::interrupt, "interrupt-start");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return step.get();
        } finally {
            remove(hook);
        }
    }

    private static void remove(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The JVM is already shutting down, so the hook cannot be removed.
        }
    }
}
