const SHORT_ID = 8;

/** An id as shown in tables; shortened unless `isVerbose` is set. */
export const shownId = (id: string, isVerbose: boolean): string => (isVerbose ? id : id.slice(0, SHORT_ID));

/** Replaces an empty text with a placeholder. */
export const orNone = (text: string): string => (text === '' ? '<none>' : text);
