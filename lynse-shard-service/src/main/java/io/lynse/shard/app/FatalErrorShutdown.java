package io.lynse.shard.app;

import io.lynse.config.settings.ShardSettings;
import io.lynse.shard.replica.MemberDriver;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ConfigurableApplicationContext;

import java.time.Duration;

/**
 * Shuts the process down, as SIGTERM does, after a fatal replication error, so that the supervisor
 * restarts it. A restart is the only recovery: the disk state after a failed fsync is known only
 * after reopening, and a member that could not execute an effect has diverged from its protocol
 * state.
 *
 * <p>Only {@link ShardMain} starts this monitor, so a node embedded in another JVM, as in tests,
 * never exits that JVM.
 */
final class FatalErrorShutdown {

    /**
     * Distinct from the exit codes of {@link ShardMain} (1: startup failed, 2: usage error) and of
     * the JVM (3: out of memory).
     */
    static final int EXIT_CODE = 4;

    /**
     * Leaves time to read the error from {@code /readyz}, and for coordinators to learn of it by
     * probing the member.
     */
    static final Duration GRACE_PERIOD = Duration.ofSeconds(5);

    /** Limits restarts to one per minute if the disk fails again after every start. */
    static final Duration UPTIME_MIN = Duration.ofMinutes(1);

    /** Halts a shutdown that hangs. No supervisor will send SIGKILL, because none sent SIGTERM. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofMinutes(1);

    private static final Logger log = LoggerFactory.getLogger(FatalErrorShutdown.class);

    private @Nullable Duration failedAt;

    FatalErrorShutdown() {}

    /** Starts a daemon thread that checks the member for a fatal error once per second. */
    static void startMonitor(ConfigurableApplicationContext node) {
        MemberDriver member = node.getBean(MemberDriver.class);
        Duration shutdownTimeout =
                SHUTDOWN_TIMEOUT.plus(node.getBean(ShardSettings.class).stopWait());
        long startNanos = System.nanoTime();
        Thread.ofPlatform()
                .daemon()
                .name("lynse-failed-member")
                .start(() -> {
                    var monitor = new FatalErrorShutdown();
                    while (!monitor.shouldExit(
                            member.failure(), Duration.ofNanos(System.nanoTime() - startNanos))) {
                        sleep(Duration.ofSeconds(1));
                    }
                    log.atError()
                            .addKeyValue("reason", member.failure())
                            .addKeyValue("exit_code", EXIT_CODE)
                            .log(
                                    "exiting after a fatal replication error so that the"
                                            + " node can be restarted");
                    Thread.ofPlatform()
                            .daemon()
                            .name("lynse-halt")
                            .start(() -> {
                                sleep(shutdownTimeout);
                                Runtime.getRuntime().halt(EXIT_CODE);
                            });
                    System.exit(EXIT_CODE);
                });
    }

    /**
     * Returns whether the process should exit now.
     *
     * @param failure the member's fatal error, or null if there is none
     * @param uptime the process uptime, which must not decrease between calls
     */
    boolean shouldExit(@Nullable String failure, Duration uptime) {
        if (failure == null) return false;
        if (failedAt == null) failedAt = uptime;
        return uptime.compareTo(failedAt.plus(GRACE_PERIOD)) >= 0
                && uptime.compareTo(UPTIME_MIN) >= 0;
    }

    private static void sleep(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException interrupted) {
            // Nothing interrupts these threads.
        }
    }
}
