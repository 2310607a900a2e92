// The light and the dark theme.

function setTheme(theme) {
  document.documentElement.dataset.theme = theme;
  document.getElementById('theme').textContent = theme === 'dark' ? 'Light' : 'Dark';
}

/** The theme that the user chose; null if there is none or the browser does not store it. */
function keptTheme() {
  try {
    return localStorage.getItem('berth-theme');
  } catch {
    return null;
  }
}

function keepTheme(theme) {
  try {
    localStorage.setItem('berth-theme', theme);
  } catch {
    // Not stored: the choice applies until the page is closed.
  }
}

function switchTheme() {
  setTheme(document.documentElement.dataset.theme === 'dark' ? 'light' : 'dark');
  keepTheme(document.documentElement.dataset.theme);
}

setTheme(keptTheme() ?? (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light'));
