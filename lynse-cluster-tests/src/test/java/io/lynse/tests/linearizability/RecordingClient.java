package io.lynse.tests.linearizability;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

/** Makes calls sequentially and records their results and times. */
final class RecordingClient implements Runnable {

    private static final int PAUSE_MILLIS_MAX = 25;
    private static final int PAUSE_MILLIS_MAX_IN_TROUBLE = 200;

    private final int number;
    private final Caller caller;
    private final Door door;
    private final Random random;
    private final List<Operation<Call, CallResult>> operations = new CopyOnWriteArrayList<>();
    private final List<String> denied = new CopyOnWriteArrayList<>();
    private volatile boolean enough;
    private volatile long answers; // written only by the client's own thread

    RecordingClient(int number, Whole before, Door door, Random random) {
        this.number = number;
        this.caller = new Caller(number, new Random(random.nextLong()), before);
        this.door = door;
        this.random = random;
    }

    List<Operation<Call, CallResult>> operations() {
        return operations;
    }

    long answers() {
        return answers;
    }

    /** Returns the calls that were reported as not executed. If one took effect anyway, the history is not linearizable. */
    List<String> denied() {
        return denied;
    }

    void enough() {
        enough = true;
    }

    @Override
    public void run() {
        while (!enough) {
            int pauseMillisMax = PAUSE_MILLIS_MAX;
            Call call = caller.next();
            long invoked = System.nanoTime();
            try {
                answered(call, invoked, door.ask(call));
            } catch (LynseException failed) {
                failed(call, invoked, failed);
                pauseMillisMax = PAUSE_MILLIS_MAX_IN_TROUBLE;
            }
            try {
                Thread.sleep(random.nextInt(pauseMillisMax));
            } catch (InterruptedException stopped) {
                return;
            }
        }
    }

    /** Records a final read, after all faults have ended. */
    boolean readsLast() {
        long invoked = System.nanoTime();
        answered(new Call.Read(), invoked, door.ask(new Call.Read()));
        return true;
    }

    private void answered(Call call, long invoked, CallResult answer) {
        operations.add(Operation.answered(number, call, invoked, answer, System.nanoTime()));
        answers++;
        caller.learn(answer);
    }

    private void failed(Call call, long invoked, LynseException failed) {
        LynseError error = failed.error();
        if (call instanceof Call.Propose) {
            switch (error) {
                case LynseError.InvalidArgument _, LynseError.NotFound _, LynseError.AlreadyExists _, LynseError.Conflict _ -> answered(call, invoked, CallResult.REFUSED);
                case LynseError.OutcomeUnknown _ -> operations.add(Operation.unknown(number, call, invoked));
                case LynseError.Unavailable _, LynseError.Overloaded _ -> denied.add(call + ": " + error.message());
                default -> throw failed;
            }
            return;
        }
        switch (error) {
            case LynseError.Unavailable _, LynseError.Overloaded _, LynseError.DeadlineExceeded _ -> denied.add(call + ": " + error.message());
            default -> throw failed;
        }
    }
}
