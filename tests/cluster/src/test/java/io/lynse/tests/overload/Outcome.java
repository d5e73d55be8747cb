package io.lynse.tests.overload;

import io.grpc.Status;

import java.util.regex.Pattern;

/**
 * How an expensive request ended.
 *
 * @param detail the status and the start of the response
 */
record Outcome(Type type, String detail) {
    enum Type {
        OK,
        /** The request exceeded a limit of size or memory. */
        LIMIT,
        /** The server asked for a retry. */
        BUSY,
        TIMEOUT,
        DISCONNECTED,
        /** The generator made a request that is not valid. */
        INVALID,
        /** The server failed, did not respond, or closed the connection without a reason. */
        FAULT
    }

    private static final Pattern INVALID_CODE =
            Pattern.compile("\"(INVALID_QUERY|UNSUPPORTED_COMMAND|INVALID_JSON)\"");

    /** Several APIs have one status and no code for both limits and syntax errors. */
    private static final Pattern LIMIT_WORDS =
            Pattern.compile(
                    "(?i)memory|exceed|limit of|too[ _](large|many|long|complex)|at most|more"
                            + " than|maximum");

    static Outcome ofStatus(int status, String text) {
        Type type =
                switch (status) {
                    case 200, 204 -> Type.OK;
                    case 413, 414, 431 -> Type.LIMIT;
                    case 429, 503 -> Type.BUSY;
                    case 408, 504 -> Type.TIMEOUT;
                    default -> status >= 500 ? Type.FAULT : refusal(text);
                };
        return new Outcome(type, status + " " + text);
    }

    static Outcome ofGrpc(Status status) {
        String text = String.valueOf(status.getDescription());
        Type type =
                switch (status.getCode()) {
                    case OK -> Type.OK;
                    case RESOURCE_EXHAUSTED -> Type.LIMIT;
                    // A status with a cause comes from the client, which has lost its connection.
                    case UNAVAILABLE -> status.getCause() == null ? Type.BUSY : Type.FAULT;
                    case DEADLINE_EXCEEDED -> Type.TIMEOUT;
                    case INVALID_ARGUMENT, NOT_FOUND, UNIMPLEMENTED -> refusal(text);
                    default -> Type.FAULT;
                };
        return new Outcome(type, status.getCode() + " " + text);
    }

    private static Type refusal(String text) {
        return !INVALID_CODE.matcher(text).find() && LIMIT_WORDS.matcher(text).find()
                ? Type.LIMIT
                : Type.INVALID;
    }
}
