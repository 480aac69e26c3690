/** Quotes a string as one word of a POSIX shell script. For commands that users paste, see `shellWord` of `@steppe/command-line`. */
export const shellQuote = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;
