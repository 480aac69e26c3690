import type { AgentFacts, NodeAttributes } from '../facts/agent-facts.js';
import { eachAgent, given, settingsOf, type Check, type Finding, type Outcome } from './check.js';

interface Recommendation extends Pick<Finding, 'cause' | 'remedy'> {
  readonly isLacking: (attributes: NodeAttributes) => boolean;
  /** Whether the node is configured for the protection, and still lacks it. */
  readonly isFallback?: boolean;
}

const inPlugin = (name: string, settings: string): string => `plugin "${name}" { config { ${settings} } }`;
const set = (settings: string, consequence: string): string => `Set ${settings}, and restart its agent. ${consequence}`;

const ofEngine = (driver: string): readonly Recommendation[] => [
  {
    isLacking: (attributes) => attributes[`driver.${driver}.foreign_namespaces.enabled`] === '1',
    cause: `Its ${driver} tasks may join the networks of other allocations`,
    remedy: set(inPlugin(driver, 'allow_foreign_namespaces = false'), 'Tasks that do so then fail.'),
  },
  {
    isLacking: (attributes) => attributes[`driver.${driver}.unconfined.enabled`] === '1',
    cause: `Its ${driver} tasks may disable seccomp, AppArmor and SELinux`,
    remedy: set(inPlugin(driver, 'allow_unconfined = false'), 'Tasks that do so then fail.'),
  },
  {
    isLacking: (attributes) => attributes[`driver.${driver}.images.shared`] === '1',
    cause: `Its ${driver} tasks may use and replace the images of other namespaces`,
    remedy: set(
      inPlugin(driver, 'shared_images = []'),
      'Add the images that no registry has. Tasks that load an archive then fail.',
    ),
  },
  {
    isLacking: (attributes) =>
      `driver.${driver}.unconfined.enabled` in attributes && !(`driver.${driver}.pids.limit` in attributes),
    cause: `Its ${driver} tasks may raise their own process limit`,
    remedy: set(inPlugin(driver, 'pids_limit = 4096'), 'Tasks that ask for more then fail.'),
  },
];

const RECOMMENDATIONS: readonly Recommendation[] = [
  {
    isLacking: (attributes) => /process|thread/.test(attributes['driver.node.isolation'] ?? ''),
    cause: "Its node driver runs jobs as the agent's user, without isolation",
    remedy: `Drain it first. ${set(inPlugin('node', 'allowed_isolation = ["sandbox"]'), 'The sandbox needs root; tasks in threads, and modules outside the allocation, then fail.')}`,
  },
  {
    isLacking: (attributes) => /^(default|off)$/.test(attributes['driver.exec.seccomp'] ?? ''),
    cause: 'Its sandboxed tasks may use user namespaces and io_uring, which expose much of the kernel',
    remedy: set(inPlugin('exec', 'seccomp = "strict"'), 'Chromium then needs --no-sandbox, and 32-bit programs fail.'),
  },
  {
    isLacking: (attributes) => attributes['driver.exec.seccomp'] === 'unavailable',
    isFallback: true,
    cause: 'It cannot load a seccomp filter for sandboxed tasks',
    remedy: 'On x64 and arm64, install perl, and restart its agent.',
  },
  ...['docker', 'podman'].flatMap(ofEngine),
  {
    isLacking: (attributes) => attributes['nomad.env_allowlist'] === 'false',
    cause: "Its tasks inherit the agent's environment, except for variables that look like credentials",
    remedy: set('client { options { "env.allowlist" = "PATH,HOME,LANG,TZ" } }', 'Add the variables that tasks need.'),
  },
  {
    isLacking: (attributes) => attributes['artifact.credentials.restricted'] === 'false',
    cause: "Its downloads may use the agent's credentials at hosts that a job chooses",
    remedy: set('client { artifact { credential_hosts = [] } }', 'Add the hosts that need those credentials.'),
  },
  {
    isLacking: (attributes) => attributes['secret_programs.unrestricted'] === 'true',
    cause: 'Its secret programs have no checked owner, or no allowlist of variables',
    remedy: set(
      'the client options "secret_programs.check_owner" = "true" and "secret_programs.env.allowlist" = ""',
      'Add the variables that jobs pass.',
    ),
  },
];

function recommend({ subject, attributes }: AgentFacts): readonly Outcome[] {
  if (attributes === undefined) return [];
  const findingsOf = (values: NodeAttributes): readonly Finding[] =>
    RECOMMENDATIONS.filter(({ isLacking }) => isLacking(values)).map(({ cause, remedy, isFallback = false }) => ({
      // A region whose jobs are all trusted needs none of the settings, so they do not affect the exit code.
      severity: isFallback ? 'warning' : 'info',
      subject,
      cause,
      remedy,
    }));
  return given(attributes, findingsOf, subject);
}

/** Recommends the settings that `steppe join` writes, which are not defaults because they can break existing jobs. */
export const CONFINEMENT_CHECK: Check = {
  id: 'security.confinement',
  judge: ({ region }) => eachAgent(region, settingsOf, ({ isDev }, agent) => (isDev ? [] : recommend(agent))),
};
