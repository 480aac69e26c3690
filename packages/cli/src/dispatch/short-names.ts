/** Short names of frequently used commands. */
export const SHORT_NAMES: ReadonlyMap<string, string> = new Map([
  ['action', 'job action'],
  ['exec', 'alloc exec'],
  ['fs', 'alloc fs'],
  ['init', 'job init'],
  ['inspect', 'job inspect'],
  ['logs', 'alloc logs'],
  ['plan', 'job plan'],
  ['run', 'job run'],
  ['start', 'job start'],
  ['stop', 'job stop'],
  ['validate', 'job validate'],
]);

/** Former names, which scripts still use. Overviews and shell completion leave them out. */
export const FORMER_NAMES: ReadonlyMap<string, string> = new Map([
  ['alloc-status', 'alloc status'],
  ['client-config', 'node config'],
  ['debug', 'operator debug'],
  ['eval-status', 'eval status'],
  ['node-drain', 'node drain'],
  ['node-status', 'node status'],
  ['server-force-leave', 'server force-leave'],
  ['server-join', 'server join'],
  ['server-members', 'server members'],
]);

/** The short name of a command; `undefined` if it has none. */
export const shortNameOf = (command: string): string | undefined =>
  [...SHORT_NAMES].find(([, name]) => name === command)?.[0];
