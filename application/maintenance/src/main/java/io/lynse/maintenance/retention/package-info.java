/**
 * Which retention and partition count apply to log events, and which time retention trusts. No
 * single node's file or clock decides either in a cluster.
 */
@NullMarked
package io.lynse.maintenance.retention;

import org.jspecify.annotations.NullMarked;
