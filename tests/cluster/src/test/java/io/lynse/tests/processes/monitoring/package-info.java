/** Tests metrics, dashboards and alerts with a real Prometheus. */
@NullMarked
package io.lynse.tests.processes.monitoring;

import org.jspecify.annotations.NullMarked;
