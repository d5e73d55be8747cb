/** The templates in the labels and annotations of LogQL rules, with the functions of Prometheus. */
@NullMarked
package io.lynse.alerts.template;

import org.jspecify.annotations.NullMarked;
