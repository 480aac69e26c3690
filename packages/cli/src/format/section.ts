/** A section of the output with its title. */
export const section = (title: string, text: string): string => (text === '' ? title : `${title}\n${text}`);
