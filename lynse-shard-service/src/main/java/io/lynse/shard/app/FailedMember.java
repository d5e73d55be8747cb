package io.lynse.shard.app;

import io.lynse.shard.replica.MemberDriver;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Ends the process of a node whose member has failed, as SIGTERM does: whoever supervises it starts it again. There is no other way back. What a
 * failed force left on the disk is known only after a start, and a member that could not carry out an effect has broken with its own protocol.
 *
 * <p>Only {@link ShardMain} has it watched: a node inside another JVM, as in tests, does not end that.
 */
final class FailedMember {

    /** Beside those of {@link ShardMain} (1: cannot start, 2: wrong use) and the JVM's own (3: no memory). */
    static final int EXIT_CODE = 4;

    /** Time to read in {@code /readyz} what happened, and for coordinators to hear it from the member itself. */
    static final Duration NOTICE = Duration.ofSeconds(5);

    /** A disk that fails again with each start has the node started once a minute, and not as fast as it can. */
    static final Duration UPTIME_MIN = Duration.ofMinutes(1);

    /** Whoever sends SIGTERM kills what does not end; here nobody would. */
    private static final Duration STOP_MAX = Duration.ofMinutes(1);

    private static final Logger log = LoggerFactory.getLogger(FailedMember.class);

    private @Nullable Duration failedAt;

    FailedMember() {}

    /** Begins to look after the node's member, once a second, as long as the process lives. */
    static void watch(ConfigurableApplicationContext node) {
        MemberDriver member = node.getBean(MemberDriver.class);
        Duration stopMax = STOP_MAX.plus(node.getBean(ShardSettings.class).stopWait());
        long begun = System.nanoTime();
        Thread.ofPlatform().daemon().name("lynse-failed-member").start(() -> {
            var watched = new FailedMember();
            while (!watched.isOver(member.failure(), Duration.ofNanos(System.nanoTime() - begun))) pause(Duration.ofSeconds(1));
            log.atError().addKeyValue("reason", member.failure()).addKeyValue("exit_code", EXIT_CODE).log("ends, to be started again");
            Thread.ofPlatform().daemon().name("lynse-halt").start(() -> {
                pause(stopMax);
                Runtime.getRuntime().halt(EXIT_CODE);
            });
            System.exit(EXIT_CODE);
        });
    }

    /**
     * Whether the process should end now.
     *
     * @param failure why the member takes part no more; null: it does
     * @param uptime  never less than before
     */
    boolean isOver(@Nullable String failure, Duration uptime) {
        if (failure == null) return false;
        if (failedAt == null) failedAt = uptime;
        return uptime.compareTo(failedAt.plus(NOTICE)) >= 0 && uptime.compareTo(UPTIME_MIN) >= 0;
    }

    private static void pause(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException stray) {
            // Nobody has a reason to interrupt these threads.
        }
    }
}
