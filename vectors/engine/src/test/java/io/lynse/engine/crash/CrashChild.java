package io.lynse.engine.crash;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.vector.quantized.QuantizationSettings;
import io.lynse.storage.log.LogSettings;
import io.lynse.testkit.disk.InterceptingFileSystem;

import org.jspecify.annotations.Nullable;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The child process of the crash tests. Opens the directory that the previous child left, compares
 * it with the acknowledged operations, and runs the workload until it is killed. It reports each
 * event on standard output before it continues:
 *
 * <pre>
 * {@literal @}opened LSN    the recovered log ends at this LSN
 * {@literal @}same          the recovered state matches the model
 * {@literal @}begun LSN     the operation is about to be submitted
 * {@literal @}acked LSN     the operation was acknowledged
 * {@literal @}at PHASE      the process is about to kill itself
 * {@literal @}missed        the workload ended before the kill point
 * </pre>
 */
final class CrashChild {

    private static final int OPERATIONS_MAX = 400;

    private final FileOutputStream out = new FileOutputStream(FileDescriptor.out);
    // LSNs of large entries in flight.
    private final Set<Long> largeEntries = ConcurrentHashMap.newKeySet();
    // LSNs of compactions in flight.
    private final Set<Long> compactions = ConcurrentHashMap.newKeySet();
    // Directory names of existing collections.
    private final Set<String> collectionDirectories = ConcurrentHashMap.newKeySet();
    private volatile boolean recovering = true;

    private CrashChild() {}

    /**
     * Takes these arguments: data directory, seed, incarnation, the {@link History} so far, the
     * phase to crash in (or {@code -}), and the number of the disk operation in that phase.
     */
    public static void main(String[] args) {
        ChildJvm.runWithTimeout(
                Duration.ofMinutes(2),
                () ->
                        new CrashChild()
                                .run(
                                        Path.of(args[0]),
                                        new Workload(Long.parseLong(args[1])),
                                        Integer.parseInt(args[2]),
                                        History.parse(args[3]),
                                        args[4].equals("-") ? null : Phase.valueOf(args[4]),
                                        Integer.parseInt(args[5])));
    }

    static EngineSettings settings(Path directory) {
        return EngineSettings.builder(directory)
                .flushRows(40)
                .checkpointInterval(Duration.ofHours(1))
                .quantization(new QuantizationSettings(1, 0, Duration.ZERO))
                .build();
    }

    /** Uses 2 MiB segments, so that large entries span segments and the log is trimmed often. */
    static LogSettings log() {
        return LogSettings.DEFAULT.withSegmentBytes(2 << 20);
    }

    private void run(
            Path directory,
            Workload workload,
            int incarnation,
            History history,
            @Nullable Phase phase,
            int nth) {
        var kill = new KillPoint(directory, phase, nth, this::context, () -> report("at " + phase));
        Engine engine =
                TestEngine.open(settings(InterceptingFileSystem.path(directory, kill)), log());
        report("opened " + engine.lastLsn());
        History recovered = history.upTo(engine.lastLsn().value());
        NaiveEngine model = recovered.model(workload);
        RecoveredStateCheck.assertMatches(engine, model);
        report("same");
        recovering = false;
        model.collections.keySet().forEach(id -> collectionDirectories.add(id.toString()));
        new WorkloadDriver(
                        engine,
                        workload,
                        incarnation,
                        model,
                        new WorkloadDriver.Listener() {
                            @Override
                            public void begun(long lsn, Op op) {
                                if (op instanceof Op.Write write && write.isLarge()) {
                                    largeEntries.add(lsn);
                                }
                                if (op instanceof Op.Purge) compactions.add(lsn);
                                if (op instanceof Op.Create create) {
                                    collectionDirectories.add(create.id().toString());
                                }
                                if (op instanceof Op.Drop drop) {
                                    collectionDirectories.remove(drop.id().toString());
                                }
                                report("begun " + lsn);
                            }

                            @Override
                            public void acknowledged(long lsn, Op op) {
                                report("acked " + lsn);
                                largeEntries.remove(lsn);
                                compactions.remove(lsn);
                                kill.reached(Phase.APPLY);
                            }
                        })
                .run(OPERATIONS_MAX);
        report("missed");
        Sigkill.now();
    }

    private Phase.Context context(Path relative) {
        boolean exists =
                relative.getNameCount() < 2
                        || collectionDirectories.contains(relative.getName(1).toString());
        return new Phase.Context(
                recovering, !largeEntries.isEmpty(), !compactions.isEmpty(), exists);
    }

    /** Reports an event with a single write, so that the parent never sees a partial line. */
    private void report(String event) {
        try {
            out.write(("@" + event + "\n").getBytes(StandardCharsets.US_ASCII));
        } catch (IOException parentGone) {
            throw new UncheckedIOException(parentGone);
        }
    }
}
