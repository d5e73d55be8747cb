package io.lynse.tests.linearizability;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

/** Makes calls sequentially and records their results and times. */
final class RecordingClient implements Runnable {

    private static final int DELAY_MILLIS_MAX = 25;
    private static final int BACKOFF_MILLIS_MAX = 200;

    private final int number;
    private final CallGenerator generator;
    private final MetadataEndpoint endpoint;
    private final Random random;
    private final List<HistoryOperation<Call, CallResult>> operations =
            new CopyOnWriteArrayList<>();
    private final List<String> notExecuted = new CopyOnWriteArrayList<>();
    private volatile boolean stop;
    private volatile long completedCount; // written only by the client's own thread

    RecordingClient(int number, MetadataState before, MetadataEndpoint endpoint, Random random) {
        this.number = number;
        this.generator = new CallGenerator(number, new Random(random.nextLong()), before);
        this.endpoint = endpoint;
        this.random = random;
    }

    List<HistoryOperation<Call, CallResult>> operations() {
        return operations;
    }

    long completedCount() {
        return completedCount;
    }

    /**
     * Returns the calls that were reported as not executed. If one took effect anyway, the history
     * is not linearizable.
     */
    List<String> notExecuted() {
        return notExecuted;
    }

    void stop() {
        stop = true;
    }

    @Override
    public void run() {
        while (!stop) {
            int delayMillisMax = DELAY_MILLIS_MAX;
            Call call = generator.next();
            long invoked = System.nanoTime();
            try {
                recordResult(call, invoked, endpoint.execute(call));
            } catch (LynseException failed) {
                failed(call, invoked, failed);
                delayMillisMax = BACKOFF_MILLIS_MAX;
            }
            try {
                Thread.sleep(random.nextInt(delayMillisMax));
            } catch (InterruptedException interrupted) {
                return;
            }
        }
    }

    /** Records a final read, after all faults have ended. */
    boolean finalRead() {
        long invoked = System.nanoTime();
        recordResult(new Call.Read(), invoked, endpoint.execute(new Call.Read()));
        return true;
    }

    private void recordResult(Call call, long invoked, CallResult result) {
        operations.add(
                HistoryOperation.completed(number, call, invoked, result, System.nanoTime()));
        completedCount++;
        generator.observe(result);
    }

    private void failed(Call call, long invoked, LynseException failed) {
        LynseError error = failed.error();
        if (call instanceof Call.Propose) {
            switch (error) {
                case LynseError.InvalidArgument _,
                        LynseError.NotFound _,
                        LynseError.AlreadyExists _,
                        LynseError.Conflict _ ->
                        recordResult(call, invoked, CallResult.REJECTED);
                case LynseError.OutcomeUnknown _ ->
                        operations.add(HistoryOperation.unknown(number, call, invoked));
                case LynseError.Unavailable _, LynseError.Overloaded _ ->
                        notExecuted.add(call + ": " + error.message());
                default -> throw failed;
            }
            return;
        }
        switch (error) {
            case LynseError.Unavailable _, LynseError.Overloaded _, LynseError.DeadlineExceeded _ ->
                    notExecuted.add(call + ": " + error.message());
            default -> throw failed;
        }
    }
}
