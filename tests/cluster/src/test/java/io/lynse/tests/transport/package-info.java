/** Tests of the transports between coordinators and shard nodes. */
@NullMarked
package io.lynse.tests.transport;

import org.jspecify.annotations.NullMarked;
