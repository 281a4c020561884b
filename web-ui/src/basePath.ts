// The path under which a reverse proxy serves the console and the API. The server writes it into the page.

const root = document.querySelector<HTMLMetaElement>('meta[name="usher-base"]')?.content ?? '';

/** Such as `/licensing`; empty if there is none. */
export const BASE_PATH = root.startsWith('/') ? root.slice(0, -1) : '';

/** The server's URL, as this browser reaches it. */
export const SERVER_URL = location.origin + BASE_PATH;

// A node can also be opened directly, without the proxy and its path.
if (!`${location.pathname}/`.startsWith(`${BASE_PATH}/`)) {
  history.replaceState(history.state, '', BASE_PATH + location.pathname + location.search + location.hash);
}
