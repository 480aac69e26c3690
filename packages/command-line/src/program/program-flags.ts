import type { FlagTable } from '@steppe/values';

/** Flags that every program has. */
export const PROGRAM_FLAGS = {
  'autocomplete-install': { kind: 'bool', usage: 'install completion for bash, zsh and fish' },
  'autocomplete-uninstall': { kind: 'bool', usage: 'uninstall shell completion' },
  version: { kind: 'bool', usage: 'show the version' },
} as const satisfies FlagTable;
