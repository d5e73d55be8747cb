package io.lynse.task;

/**
 * A background task whose latest run has failed. Read keys see the failure, so it omits the
 * exception's message, which can contain stored data.
 *
 * @param task the name of the task, which is also in the log
 * @param exception the class name of the exception
 */
public record TaskFailure(String task, String exception) {}
