package io.lynse.coordinator.status;

/**
 * A fault or degradation that the coordinator reports.
 *
 * @param code the stable identifier that programs and tests compare
 * @param message the explanation for an operator; its wording may change between releases
 */
public record Problem(ProblemCode code, String message) {

    @Override
    public String toString() {
        return code + ": " + message;
    }
}
