package io.lynse.cli.adopt;

/** Thrown when a request of an {@link Adoption} fails. Rows that were already copied remain. */
public final class AdoptionFailedException extends RuntimeException {

    AdoptionFailedException(String side, RuntimeException cause) {
        super(
                "copy stopped after a failed request to the %s: %s%nRows that were already copied remain. To resume, fix the cause and run the same command again."
                        .formatted(side, cause.getMessage()),
                cause);
    }
}
