package io.lynse.error;

import org.jspecify.annotations.Nullable;

/**
 * Carries a {@link LynseError} to the HTTP or gRPC layer. It is the only exception that crosses
 * feature boundaries, and has no stack trace of its own.
 */
public final class LynseException extends RuntimeException {

    private final LynseError error;

    public LynseException(LynseError error) {
        this(error, null);
    }

    public LynseException(LynseError error, @Nullable Throwable cause) {
        super(error.message(), cause, false, false);
        this.error = error;
    }

    public LynseError error() {
        return error;
    }

    /**
     * Adapts this failure for a request whose earlier step has already taken effect. A retryable
     * error or a timeout becomes OutcomeUnknown. Other errors are returned unchanged.
     *
     * @param completedStep a description of the completed step, as a sentence without a full stop
     */
    public LynseException afterCompletedStep(String completedStep) {
        return switch (error) {
            case LynseError.Unavailable _,
                    LynseError.Overloaded _,
                    LynseError.Sealed _,
                    LynseError.NotPrimary _,
                    LynseError.StaleEpoch _,
                    LynseError.DeadlineExceeded _,
                    LynseError.OutcomeUnknown _ ->
                    new LynseException(
                            new LynseError.OutcomeUnknown(
                                    completedStep + ": " + error.message(), error.code()),
                            this);
            case LynseError.InvalidArgument _,
                    LynseError.NotFound _,
                    LynseError.AlreadyExists _,
                    LynseError.Unauthorized _,
                    LynseError.Unsupported _,
                    LynseError.Conflict _,
                    LynseError.KeyReused _,
                    LynseError.EmptyCollection _,
                    LynseError.PayloadTooLarge _,
                    LynseError.PartialWrite _,
                    LynseError.Internal _ ->
                    this;
        };
    }
}
