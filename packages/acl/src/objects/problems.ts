/** Formats a list of problems the way the API prints it. */
export function problemList(problems: readonly string[]): string {
  const count = problems.length === 1 ? '1 error' : `${problems.length} errors`;
  return `${count} occurred:\n${problems.map((problem) => `\t* ${problem}\n`).join('')}\n`;
}

/** Valid names of policies and roles. */
export const OBJECT_NAME = /^[a-zA-Z0-9-]{1,128}$/;

/** Describes a name that does not match {@link OBJECT_NAME}. */
export const invalidName = (name: string): string =>
  `invalid name '${name}': a name has 1 to 128 letters, digits and dashes`;

/** Maximum length of descriptions and token names, in bytes. */
const MAX_TEXT_BYTES = 256;

export const isTooLong = (text: string): boolean => Buffer.byteLength(text) > MAX_TEXT_BYTES;
