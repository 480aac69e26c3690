/** Path of the console, perhaps below a path of another server. */
export const base = new URL(document.baseURI).pathname.replace(/\/$/, '');

/** The address of the current page within the console, with its query. */
export const currentPage = (): string => `${location.pathname.slice(base.length) || '/'}${location.search}`;
