// The theme follows the system until the user chooses one. Each change dispatches `themechange` on the window.
const STORAGE_KEY = 'lynse.theme';
const systemIsDark = matchMedia('(prefers-color-scheme: dark)');

/** @returns {string} `light` or `dark` */
export function currentTheme() {
  return localStorage.getItem(STORAGE_KEY) ?? (systemIsDark.matches ? 'dark' : 'light');
}

export function applyTheme() {
  document.documentElement.dataset.theme = currentTheme();
  dispatchEvent(new Event('themechange'));
}

export function toggleTheme() {
  localStorage.setItem(STORAGE_KEY, currentTheme() === 'dark' ? 'light' : 'dark');
  applyTheme();
}

systemIsDark.addEventListener('change', applyTheme);
