package io.lynse.engine.collection;

import io.lynse.engine.memtable.ReadView;

import java.io.IOException;

/**
 * Tracks whether the files from which a collection was opened have been verified, and runs that
 * slow verification.
 */
final class VerificationState {

    private final CollectionState state;
    private volatile boolean done;

    /**
     * @param done whether the files were already verified during open
     */
    VerificationState(CollectionState state, boolean done) {
        this.state = state;
        this.done = done;
    }

    boolean isDone() {
        return done;
    }

    /** See {@link Collection#verify}. */
    void run() {
        if (done || state.failure() != null) return;
        try (ReadView opened = state.view()) {
            FileChecksumVerifier.check(opened.reader(), () -> state.failure() != null);
            done = true;
        } catch (IOException | RuntimeException cause) {
            state.run(
                    () -> {
                        throw cause;
                    });
        } catch (InternalError unreadable) {
            state.run(
                    () -> {
                        throw new MappedReadException(unreadable);
                    });
        }
    }
}
