/** Headers for the reply to a write. */
export const writeHeaders = (index: number): Readonly<Record<string, string>> => ({ 'X-Nomad-Index': `${index}` });
