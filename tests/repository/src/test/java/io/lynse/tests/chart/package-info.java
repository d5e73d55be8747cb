/**
 * Tests that the Helm chart renders valid Kubernetes objects and settings that the services accept.
 */
@NullMarked
package io.lynse.tests.chart;

import org.jspecify.annotations.NullMarked;
