/** A difference that is meant to be, and why. */
interface KnownDifference {
  /** Which calls it concerns; by default all. */
  readonly calls?: RegExp;
  /** Which lines it explains, with their signs; by default all except exit codes. */
  readonly lines?: RegExp;
  readonly reason: string;
}

const KNOWN_DIFFERENCES: readonly KnownDifference[] = [
  { calls: /^version$/, reason: 'each program has its own version' },
  { lines: /in the Web UI: /, reason: 'only Nomad advertises its web interface' },
  { lines: /For additional help try/, reason: 'all errors in the usage say how to get help' },
  {
    calls: /^(jbo|job|job -help|job runn .*|operator snapshot sav .*)$/,
    reason: 'help texts are Steppe’s own, and a mistyped command gets one line instead of them',
  },
  {
    calls: / more than it takes$|^version -nonsense$/,
    lines: /^/,
    reason: 'Nomad ignores what some commands have no use for',
  },
  { calls: /^(NOMAD_TOKEN= )?(agent-info|operator metrics)$/, reason: 'the agents have done different work' },
  { calls: /^node meta read$/, lines: /connect\./, reason: 'Steppe has no service mesh' },
  { calls: /^operator root keyring list$/, reason: 'Steppe has one more, because it also rotates without a flag' },
  { calls: /^job run -output /, reason: 'JSON has its keys in alphabetical order' },
  { calls: /^job plan /, lines: /check-index|job modify index|changed, another|potentially/, reason: 'own words' },
  { calls: /^server members$/, lines: /^. (Name|compared)/, reason: 'Steppe also measures the time to each server' },
  { calls: /^server members -verbose$/, lines: /^. compared/, reason: 'tags are in alphabetical order' },
  { calls: /^server force-leave nonsense/, reason: 'Steppe warns about a member that nobody knows' },
  { calls: /^operator autopilot health$/, lines: /^. <id>/, reason: 'the servers have made different changes' },
  { calls: /^eval delete/, lines: /pause/, reason: 'the help text says how to pause the scheduling' },
  { calls: /^node pool info/, lines: /Identity TTL/, reason: 'Steppe has no identities of nodes yet' },
  {
    calls: /^namespace inspect/,
    lines: /"(Quota|\w+ExtraClaims)"/,
    reason: 'Steppe has neither quotas nor extra claims',
  },
  { calls: /^job plan /, lines: /Task Group: /, reason: 'Steppe does not touch allocations of an unchanged job' },
  {
    calls: /^alloc fs -job web$/,
    lines: /^. drwx/,
    reason: 'other users cannot write to the directories of an allocation',
  },
  {
    calls: /^volume status/,
    reason: 'Steppe omits an empty CSI section, and made its volume before the command ended',
  },
  { calls: /^operator root keyring rotate$/, lines: /^/, reason: 'without a flag, the new key is used at once' },
  { calls: /^operator gossip keyring generate -nonsense$/, lines: /^/, reason: 'Nomad ignores unknown flags here' },
  { calls: /^operator metrics -format=nonsense$/, lines: /^/, reason: 'Nomad ignores unknown formats' },
  { calls: /^tls cert create -server/, lines: /\(stderr\)/, reason: 'the warning has its own words' },
  { calls: /^tls cert create -server -.*=nonsense$/, reason: 'Steppe checks the address before it begins' },
  { calls: /^agent -help$/, lines: /-dev-/, reason: 'Steppe has no service mesh, and no identities for Vault' },
  { calls: /^operator debug -help$/, lines: /-(consul|vault)-/, reason: 'it captures nothing from Consul and Vault' },
  {
    calls: /^operator autopilot set-config -help$/,
    lines: /-(redundancy-zone|upgrade-version)-tag/,
    reason: 'only Nomad Enterprise has these settings',
  },
  { calls: /^operator snapshot save -help$/, lines: /-redact/, reason: 'Steppe has no snapshots without keys yet' },
  {
    calls: /^volume .* -help$/,
    lines: /-policy-override$/,
    reason: 'only Enterprise uses it',
  },
];

/** What remains of the differences of a call when the known ones are left out. */
export function unexplained(call: string, differences: readonly string[]): readonly string[] {
  const known = KNOWN_DIFFERENCES.filter(({ calls = /^/ }) => calls.test(call));
  return differences.filter((line) => !known.some(({ lines = /^(?!. exit code)/ }) => lines.test(line)));
}
