package io.lynse.bench.workload;

import java.io.IOException;

/** Thrown when a successful response contradicts the generated data. */
final class WrongAnswerException extends IOException {

    WrongAnswerException(String message) {
        super(message);
    }

    static void expect(String subject, long actual, long expected) throws WrongAnswerException {
        require(actual == expected, subject + " is " + actual + ", expected " + expected);
    }

    static void require(boolean condition, String violation) throws WrongAnswerException {
        if (!condition) throw new WrongAnswerException(violation);
    }
}
