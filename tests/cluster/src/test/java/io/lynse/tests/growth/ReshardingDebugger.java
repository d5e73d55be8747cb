package io.lynse.tests.growth;

import static org.awaitility.Awaitility.await;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.IncompatibleThreadStateException;
import com.sun.jdi.ObjectReference;
import com.sun.jdi.ReferenceType;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.connect.ListeningConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.EventRequest;

import io.lynse.coordinator.reshard.Step;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.testkit.process.LynseProcess;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Suspends a resharding before a chosen step, in whichever process leads. A test can then kill a
 * node or take a backup at a known point, on a machine of any speed. Thread-safe.
 *
 * <p>Each process that starts with {@link #javaOptions} connects to this debugger on loopback. A
 * breakpoint in the constructor of a {@link Step} suspends only the thread of the resharding, so
 * the process keeps its lease and serves requests.
 */
final class ReshardingDebugger implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** A point of a run, as the occurrence of a step that has not been executed yet. */
    enum Point {
        /** The first page of rows is copied, and the blobs are not. */
        PARTLY_COPIED(Step.ListHashes.class, 2),
        /** Rows and blobs are copied, and the target has no index. */
        COPIED(Step.BuildIndexes.class, 1),
        /** The metadata announces the seal, but the source still accepts writes. */
        BEFORE_SEAL(Step.SetAccess.class, 1),
        /** The source rejects writes, and the target is not open yet. */
        SEALED(Step.SetAccess.class, 2),
        /** The source also rejects reads. Only the command that switches is missing. */
        RETIRED(Step.Advance.class, 1),
        /** The target serves requests, and its upload has not been requested. */
        SWITCHED(Step.UploadCheckpoints.class, 1);

        private final String step;
        private final int occurrence;

        Point(Class<? extends Step> step, int occurrence) {
            this.step = step.getName();
            this.occurrence = occurrence;
        }
    }

    private static final String FIRST_STEP = Step.ReadAccess.class.getName();

    private final ListeningConnector connector =
            Bootstrap.virtualMachineManager().listeningConnectors().stream()
                    .filter(each -> each.transport().name().equals("dt_socket"))
                    .findFirst()
                    .orElseThrow();
    private final Map<String, Connector.Argument> arguments = connector.defaultArguments();
    private final String port;

    // Guarded by this.
    private final List<EventSet> suspended = new ArrayList<>();
    private @Nullable Point next;

    private volatile boolean closed;

    ReshardingDebugger() throws IOException {
        Objects.requireNonNull(arguments.get("localAddress")).setValue("127.0.0.1");
        try {
            port = connector.startListening(arguments).replaceAll(".*:", "");
        } catch (IllegalConnectorArgumentsException unexpected) {
            throw new IllegalStateException(unexpected);
        }
        Thread.ofPlatform().daemon().name("debugger").start(this::acceptProcesses);
    }

    /**
     * Returns a server's {@code LYNSE_JAVA_OPTS}. They disable AOT caches, which exclude a
     * debugger.
     */
    String javaOptions() {
        return LynseProcess.FAST_START_OPTIONS
                + " -Xshare:auto -agentlib:jdwp=transport=dt_socket,address=127.0.0.1:"
                + port;
    }

    /** Resumes a suspended run. Every run is then suspended at the point. */
    synchronized void runTo(Point point) {
        release();
        next = point;
    }

    /** Resumes a suspended run, and suspends no other. */
    synchronized void release() {
        next = null;
        for (EventSet events : suspended) {
            try {
                events.resume();
            } catch (VMDisconnectedException killed) {
                // The next leader starts another run.
            }
        }
        suspended.clear();
    }

    /** Waits until a run has reached the point of the last {@link #runTo}. */
    void awaitSuspended() {
        await("the resharding reaches " + nextPoint())
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(this::isSuspended);
    }

    private synchronized Point nextPoint() {
        return Objects.requireNonNull(next, "call runTo first");
    }

    private synchronized boolean isSuspended() {
        return !suspended.isEmpty();
    }

    private void acceptProcesses() {
        while (!closed) {
            try {
                VirtualMachine process = connector.accept(arguments);
                Thread.ofPlatform().daemon().name("debugger").start(() -> follow(process));
            } catch (IOException
                    | IllegalConnectorArgumentsException
                    | VMDisconnectedException failed) {
                if (!closed)
                    System.out.println("a process could not connect to the debugger: " + failed);
            }
        }
    }

    /** Handles the events of one process, which waits at its start until it is resumed. */
    private void follow(VirtualMachine process) {
        var stepsOfRun = new HashMap<String, Integer>();
        try {
            Stream.concat(Stream.of(FIRST_STEP), Stream.of(Point.values()).map(point -> point.step))
                    .distinct()
                    .forEach(step -> {
                        var loading = process.eventRequestManager().createClassPrepareRequest();
                        loading.addClassFilter(step);
                        enable(loading);
                    });
            while (true) handle(process.eventQueue().remove(), stepsOfRun);
        } catch (VMDisconnectedException | InterruptedException exited) {
            // A restarted process connects again.
        }
    }

    private synchronized void handle(EventSet events, Map<String, Integer> stepsOfRun) {
        for (Event event : events) {
            if (event instanceof ClassPrepareEvent loaded)
                breakInConstructor(loaded.referenceType());
            if (event instanceof BreakpointEvent breakpoint && counts(breakpoint)) {
                String step = breakpoint.location().declaringType().name();
                if (step.equals(FIRST_STEP)) stepsOfRun.clear();
                int occurrence = stepsOfRun.merge(step, 1, Integer::sum);
                if (next != null && next.step.equals(step) && occurrence >= next.occurrence) {
                    suspended.add(events);
                    return;
                }
            }
        }
        events.resume();
    }

    /** Of the commands that advance a resharding, only the switch counts as a step. */
    private static boolean counts(BreakpointEvent breakpoint) {
        if (!breakpoint.location().declaringType().name().equals(Step.Advance.class.getName()))
            return true;
        try {
            var command =
                    (ObjectReference) breakpoint.thread().frame(0).getArgumentValues().getFirst();
            var phase =
                    (ObjectReference) command.getValue(command.referenceType().fieldByName("next"));
            ReferenceType phases = phase.referenceType();
            return phase.equals(phases.getValue(phases.fieldByName(Phase.SWITCHED.name())));
        } catch (IncompatibleThreadStateException notSuspended) {
            throw new IllegalStateException(notSuspended);
        }
    }

    private static void breakInConstructor(ReferenceType step) {
        enable(
                step.virtualMachine()
                        .eventRequestManager()
                        .createBreakpointRequest(
                                step.methodsByName("<init>").getFirst().location()));
    }

    private static void enable(EventRequest request) {
        request.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
        request.enable();
    }

    @Override
    public void close() throws IOException {
        closed = true;
        release();
        try {
            connector.stopListening(arguments);
        } catch (IllegalConnectorArgumentsException unexpected) {
            throw new IllegalStateException(unexpected);
        }
    }
}
