/** Tests Loki's query API with Grafana's requests, and against a naive LogQL evaluator. */
@NullMarked
package io.lynse.tests.loki;

import org.jspecify.annotations.NullMarked;
