/** Communication between coordinators: peer messages, and forwarding of requests to the leader. */
@NullMarked
package io.lynse.coordinator.peer;

import org.jspecify.annotations.NullMarked;
