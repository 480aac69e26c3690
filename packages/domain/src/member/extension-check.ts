/** The marks in the output of `-check-extensions` that `upgrade` reads. An extension can exit with 0, so that proves nothing. */
export const EXTENSION_CHECK = { passed: '==> The agent can be composed.', warning: '==> EXTENSION: ' } as const;
