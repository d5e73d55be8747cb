import { render } from '../../vendor/lit-html.js';
import { emptyState } from '../../lib/states.js';

/** @param {HTMLElement} root */
export function mount(root) {
  render(emptyState('This page has no content.'), root);
}
