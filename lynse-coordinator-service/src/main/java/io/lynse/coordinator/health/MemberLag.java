package io.lynse.coordinator.health;

import java.time.Duration;

/**
 * The replication lag of one member.
 *
 * @param entries the number of log entries that the member lacks
 * @param time the time since the primary was first seen with an entry that the member lacks; its
 *     resolution is the probe interval
 */
public record MemberLag(long entries, Duration time) {}
