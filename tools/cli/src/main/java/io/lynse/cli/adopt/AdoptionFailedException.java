package io.lynse.cli.adopt;

/** Thrown when an {@link Adoption} is refused or fails. Data that was already copied remains. */
public final class AdoptionFailedException extends RuntimeException {

    AdoptionFailedException(String message) {
        super(message);
    }

    AdoptionFailedException(String side, RuntimeException cause) {
        super(
                "copy stopped after a failed request to the %s: %s%nData that was already copied remains. To resume, fix the cause and run the same command again."
                        .formatted(side, cause.getMessage()),
                cause);
    }
}
