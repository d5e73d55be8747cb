/**
 * Alert rules on log queries. {@code RuleState} and {@code Outbox} decide, {@code RuleRunner}
 * executes their decisions for one rule, and {@code AlertLoop} runs the rules on the leader.
 */
@NullMarked
package io.lynse.alerts;

import org.jspecify.annotations.NullMarked;
