package io.lynse.shard.metadata.raft;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;

import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/**
 * Makes the warnings and errors of Ratis readable. Ratis logs an exception several times a second
 * while an owner is down, starting or stopping. The filter lowers those events to the debug level,
 * because {@link PeerFailures} logs each outage once. It logs all other events with node names
 * instead of ids.
 */
final class RaftLogFilter extends TurboFilter {

    private static final String RATIS = "org.apache.ratis.";

    private final UnaryOperator<String> nodeNames;

    RaftLogFilter(UnaryOperator<String> nodeNames) {
        this.nodeNames = nodeNames;
    }

    /** Replaces the previous filter. The filter outlives its server, which logs while it closes. */
    static synchronized void install(UnaryOperator<String> nodeNames) {
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) return;
        context.getTurboFilterList().removeIf(RaftLogFilter.class::isInstance);
        context.addTurboFilter(new RaftLogFilter(nodeNames));
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        // A level check has no format.
        if (format == null
                || !level.isGreaterOrEqual(Level.WARN)
                || !logger.getName().startsWith(RATIS)
                || !logger.isEnabledFor(level)) {
            return FilterReply.NEUTRAL;
        }
        var event = MessageFormatter.arrayFormat(format, arguments);
        Throwable failure = thrown == null ? event.getThrowable() : thrown;
        Logger log = logger.getLoggerContext().getLogger("io.lynse.raft");
        String message = nodeNames.apply(event.getMessage());
        if (isOutage(failure)) log.debug(message, failure);
        else if (level.equals(Level.WARN) && failure instanceof TimeoutException)
            log.warn("{}: timed out", message);
        else if (level.equals(Level.WARN)) log.warn(message, failure);
        else log.error(message, failure);
        return FilterReply.DENY;
    }

    private static boolean isOutage(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof RaftOutbound.Unreachable
                    || cause instanceof ServerNotReadyException) return true;
        }
        return false;
    }
}
