const SHORT_ID = 8;

/** An ID as shown in tables; shortened unless `isVerbose` is set. */
export const displayId = (id: string, isVerbose: boolean): string => (isVerbose ? id : id.slice(0, SHORT_ID));

/** Replaces an empty string with a placeholder. */
export const orNone = (text: string): string => (text === '' ? '<none>' : text);
