import { html, render } from '../vendor/lit-html.js';

/**
 * Shows a modal form. Escape cancels it, and the focus then returns to the previous element.
 * @param {object} options
 * @param {string} options.title
 * @param {unknown} options.body text or a template, which may contain named inputs
 * @param {string} options.action the label of the button that confirms
 * @param {boolean} [options.danger] whether that button is red
 * @param {string} [options.dismiss] the label of the other button
 * @returns {Promise<FormData | null>} the values of the inputs, or null if the user cancelled
 */
export function showDialog({ title, body, action, danger = false, dismiss = 'Cancel' }) {
  const dialog = document.createElement('dialog');
  dialog.ariaLabel = title;
  return new Promise((resolve) => {
    /** @type {FormData | null} */
    let result = null;
    /** @param {SubmitEvent} event */
    const submit = (event) => {
      event.preventDefault();
      result = new FormData(/** @type {HTMLFormElement} */ (event.target), event.submitter);
      dialog.close();
    };
    render(
      html`
        <form class="stack" @submit=${submit}>
          <h2>${title}</h2>
          <div class="stack">${body}</div>
          <div class="row end">
            <button type="button" @click=${() => dialog.close()}>${dismiss}</button>
            <button type="submit" class=${danger ? 'danger' : 'primary'}>${action}</button>
          </div>
        </form>
      `,
      dialog,
    );
    dialog.addEventListener('close', () => {
      dialog.remove();
      resolve(result);
    });
    document.body.append(dialog);
    dialog.showModal();
  });
}
