package io.lynse.shippers.syslog;

import io.lynse.config.settings.SyslogSettings;
import io.lynse.model.request.Deadline;
import io.lynse.net.ConnectionLimits;
import io.micrometer.core.instrument.MeterRegistry;

import java.time.Duration;
import java.util.concurrent.Semaphore;

/**
 * What all syslog listeners of a process share.
 *
 * @param connections one permit for each connection that may be opened
 * @param largeBuffers one permit for each connection that may receive a large frame
 */
record ListenerResources(
        MessageQueue queue,
        SocketThreads acceptors,
        SocketThreads readers,
        Incidents incidents,
        Semaphore connections,
        Semaphore largeBuffers,
        int messageBytesMax) {

    /** Divides the memory equally between the two budgets of the queue and the large buffers. */
    static ListenerResources of(SyslogSettings settings, MeterRegistry registry) {
        int shareBytes = Math.toIntExact(settings.maxMemory().toBytes() / 3);
        int messageBytesMax = Math.toIntExact(settings.maxMessageSize().toBytes());
        return new ListenerResources(
                new MessageQueue(shareBytes),
                new SocketThreads(),
                new SocketThreads(),
                new Incidents(registry),
                new Semaphore(
                        Math.min(
                                settings.maxConnections(),
                                ConnectionLimits.ofThisProcess().syslogPorts())),
                // A blocked connection holds its buffer and a copy of the frame.
                new Semaphore(shareBytes / (2 * messageBytesMax), true),
                messageBytesMax);
    }

    /** Closes the ports first, so that a sender cannot reconnect when its connection ends. */
    void stopListeners(Duration timeout) throws InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        acceptors.stop(timeout);
        readers.stop(Duration.ofNanos(deadline.remainingNanos()));
    }
}
