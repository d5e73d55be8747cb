/**
 * Runs a task now, and again after each pause, until the signal is aborted. Runs never overlap, and a hidden tab skips
 * them. The task handles its own errors.
 * @param {() => Promise<unknown>} task
 * @param {number} pauseMillis
 * @param {AbortSignal} signal
 * @returns {Promise<void>}
 */
export async function poll(task, pauseMillis, signal) {
  for (let first = true; !signal.aborted; first = false) {
    if (first || !document.hidden) await task();
    await new Promise((resolve) => setTimeout(resolve, pauseMillis));
  }
}
