/** Capabilities that each kind of rule may list; anything else is an error. */
const COARSE = [
  'deny',
  'list-jobs',
  'parse-job',
  'read-job',
  'submit-job',
  'dispatch-job',
  'read-logs',
  'read-fs',
  'alloc-exec',
  'alloc-node-exec',
  'alloc-lifecycle',
  'csi-register-plugin',
  'csi-write-volume',
  'csi-read-volume',
  'csi-list-volume',
  'csi-mount-volume',
  'host-volume-create',
  'host-volume-register',
  'host-volume-read',
  'host-volume-write',
  'host-volume-delete',
  'list-scaling-policies',
  'read-scaling-policy',
  'read-job-scaling',
  'scale-job',
] as const;
const FINE = [
  'register-job',
  'revert-job',
  'deregister-job',
  'purge-job',
  'evaluate-job',
  'plan-job',
  'tag-job-version',
  'stable-job',
  'fail-deployment',
  'pause-deployment',
  'promote-deployment',
  'unblock-deployment',
  'cancel-deployment',
  'set-alloc-health-deployment',
  'gc-allocation',
  'pause-allocation',
  'force-periodic-job',
  'delete-service-registration',
] as const;
/** Enterprise capabilities, which every edition accepts. */
const ENTERPRISE = ['sentinel-override', 'submit-recommendation'] as const;
/** Steppe's own. No policy word stands for them, so that a policy from Nomad grants no more than it did there. */
const OWN = ['alloc-port-forward', 'alloc-profile'] as const;
const VARIABLE = ['list', 'read', 'write', 'destroy', 'deny'] as const;
const OPERATOR = ['deny', 'snapshot-save', 'license-read', 'keyring-rotate', 'keyring-read', 'keyring-delete'] as const;
const SENTINEL = ['deny', 'sentinel-read', 'sentinel-submit', 'sentinel-delete'] as const;

type Granted<Words extends readonly string[]> = Exclude<Words[number], 'deny'>;

/** What Nomad's kinds of rules can allow. */
export interface BuiltInCapabilities {
  readonly namespace: Granted<typeof COARSE | typeof FINE | typeof ENTERPRISE | typeof OWN>;
  readonly variables: Granted<typeof VARIABLE>;
  readonly node_pool: 'delete' | 'read' | 'write';
  readonly host_volume: 'mount-readonly' | 'mount-readwrite';
  readonly agent: 'read' | 'write';
  readonly node: 'read' | 'write';
  readonly operator: 'read' | 'write' | Granted<typeof OPERATOR>;
  readonly sentinel: Granted<typeof SENTINEL>;
  readonly quota: 'read' | 'write';
  readonly plugin: 'list' | 'read';
}

export const NAMESPACE_CAPABILITIES: ReadonlySet<string> = new Set([...COARSE, ...FINE, ...ENTERPRISE, ...OWN]);
export const VARIABLE_CAPABILITIES: ReadonlySet<string> = new Set(VARIABLE);
export const OPERATOR_CAPABILITIES: ReadonlySet<string> = new Set(OPERATOR);
export const SENTINEL_CAPABILITIES: ReadonlySet<string> = new Set(SENTINEL);

/** Policy words of most kinds. `scale` has a meaning only for namespaces, but is accepted everywhere. */
export const LEVEL_WORDS: ReadonlySet<string> = new Set(['deny', 'read', 'write', 'scale']);
export const PLUGIN_WORDS: ReadonlySet<string> = new Set(['deny', 'read', 'write', 'list']);

type Shorthands = Readonly<Record<string, readonly string[]>>;

const NAMESPACE_READ = [
  'list-jobs',
  'parse-job',
  'read-job',
  'csi-list-volume',
  'csi-read-volume',
  'read-job-scaling',
  'list-scaling-policies',
  'read-scaling-policy',
  'host-volume-read',
];

/** Capabilities that each policy word stands for, in the order the API shows. */
export const NAMESPACE_SHORTHANDS: Shorthands = {
  deny: ['deny'],
  read: NAMESPACE_READ,
  write: [
    ...NAMESPACE_READ,
    'scale-job',
    'submit-job',
    'dispatch-job',
    'read-logs',
    'read-fs',
    'alloc-exec',
    'alloc-lifecycle',
    'csi-mount-volume',
    'csi-write-volume',
    'submit-recommendation',
    'host-volume-create',
  ],
  scale: [
    'list-scaling-policies',
    'read-scaling-policy',
    'read-job-scaling',
    'scale-job',
    'read-job',
    'submit-recommendation',
  ],
};
export const OPERATOR_SHORTHANDS: Shorthands = {
  deny: ['deny'],
  read: ['license-read', 'keyring-read'],
  write: ['snapshot-save', 'license-read', 'keyring-rotate', 'keyring-read', 'keyring-delete'],
};
export const SENTINEL_SHORTHANDS: Shorthands = {
  deny: ['deny'],
  read: ['sentinel-read'],
  write: ['sentinel-read', 'sentinel-submit', 'sentinel-delete'],
};

/** Namespace capabilities that imply others; the lists are complete, so one pass is enough. */
const IMPLIED: ReadonlyMap<string, readonly string[]> = new Map([
  ['host-volume-write', ['host-volume-register', 'host-volume-create', 'host-volume-delete', 'host-volume-read']],
  ['host-volume-register', ['host-volume-create', 'host-volume-read']],
  ['host-volume-create', ['host-volume-read']],
]);

/** The listed capabilities followed by those of the policy word; `undefined` if there are none of either. */
export function expandShorthand(
  word: string,
  listed: readonly string[] | undefined,
  shorthands: Shorthands,
): readonly string[] | undefined {
  const added = Object.hasOwn(shorthands, word) ? shorthands[word] : undefined;
  if (added === undefined) return listed;
  // Rules without a list share one array, which lets their compiled forms share one set.
  return listed === undefined ? added : [...listed, ...added];
}

/** Adds the missing capabilities that others imply; returns the same list if none are missing. */
export function addImplied(words: readonly string[] | undefined): readonly string[] | undefined {
  if (words?.some((word) => IMPLIED.has(word)) !== true) return words;
  const all = new Set(words);
  const missing = new Set(words.flatMap((word) => IMPLIED.get(word) ?? []).filter((word) => !all.has(word)));
  return [...words, ...missing];
}

/** `deny` removes all others; `read` includes `list`. */
export function expandVariableCapabilities(words: readonly string[] | undefined): readonly string[] | undefined {
  if (words?.includes('deny') === true) return ['deny'];
  return words?.includes('read') === true && !words.includes('list') ? [...words, 'list'] : words;
}
