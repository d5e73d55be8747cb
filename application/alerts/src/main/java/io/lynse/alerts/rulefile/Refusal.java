package io.lynse.alerts.rulefile;

/**
 * A part of a rule file that cannot be imported.
 *
 * @param message names the file, the line, the part and the cause
 * @param skippable false if the cause is not limited to one rule or group
 */
public record Refusal(String message, boolean skippable) {}
