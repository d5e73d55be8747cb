package io.lynse.engine.crash;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * Sends SIGKILL to this process. No shutdown hook runs, no buffer is flushed, and all threads stop
 * immediately.
 */
final class Sigkill {

    private static final int SIGKILL = 9;
    private static final int OWN_PID = Math.toIntExact(ProcessHandle.current().pid());
    private static final MethodHandle KILL =
            Linker.nativeLinker()
                    .downcallHandle(
                            Linker.nativeLinker().defaultLookup().find("kill").orElseThrow(),
                            FunctionDescriptor.of(
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.JAVA_INT));

    private Sigkill() {}

    static void now() {
        try {
            int result = (int) KILL.invokeExact(OWN_PID, SIGKILL);
            throw new IllegalStateException("process survived SIGKILL: kill() returned " + result);
        } catch (RuntimeException | Error failed) {
            throw failed;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
