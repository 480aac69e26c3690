/** The body of the `config` block for each example in docs/extending/src that needs one, by the name of its file. */
export const EXAMPLE_SETTINGS: Readonly<Record<string, string>> = {
  'greeting-extension': 'greeting = "Servus"',
};
