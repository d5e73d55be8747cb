/** The problems that a service reports, each with its cause and an action. */
@NullMarked
package io.lynse.backend.health;

import org.jspecify.annotations.NullMarked;
