/** The coordinator's routes for operators and peers, and their forwarding to the leader. */
@NullMarked
package io.lynse.coordinator.app.controller;

import org.jspecify.annotations.NullMarked;
