/** Maximum length of a policy text, in bytes. Differs from Nomad, which limits only the request. */
export const MAX_POLICY_BYTES = 1024 * 1024;

const ENCODER = new TextEncoder();

/** The length of a text in UTF-8. Browsers have no `Buffer`. */
export const byteLength = (text: string): number => (/^[ -~]*$/.test(text) ? text.length : ENCODER.encode(text).length);
