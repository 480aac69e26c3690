/** Quotes a string as one shell word. */
export const shellWord = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;
