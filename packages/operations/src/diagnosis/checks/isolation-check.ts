import type { IsolationGap } from '@steppe/agent-core/internal';
import { shellWord } from '@steppe/command-line';
import type { AgentFacts, AgentSettings, ReportedGap } from '../facts/agent-facts.js';
import { valueOf } from '../facts/fact.js';
import { NOT_SUPPORTED } from '../facts/region-reader.js';
import { MACHINE, type Subject } from '../subject.js';
import { eachAgent, given, settingsOf, type Check, type Finding, type Outcome } from './check.js';

type Advice = Pick<Finding, 'cause' | 'remedy'> & { readonly isMinor?: boolean };

const RESTART = 'Restart each with `steppe alloc restart ALLOC_ID`.';

const ADVICE: ReadonlyMap<string, Advice> = new Map(
  Object.entries({
    NOT_ROOT: {
      cause:
        "Its agent is not root, so process tasks run as the agent's user, without a sandbox, and secrets are stored on disk",
      remedy: 'If not all jobs are trusted, run the agent as root.',
    },
    NO_TMPFS: {
      cause: 'It cannot mount a tmpfs, so it stores the secrets of new tasks on disk',
      remedy: 'Remove that cause, and restart its agent.',
    },
    SECRETS_ON_DISK: {
      cause: 'These allocations have their secrets on disk instead of in a tmpfs',
      remedy:
        'Fix what keeps the agent from mounting, if anything does. Replace those that run with `steppe alloc stop ALLOC_ID`. Then delete the files of all ended ones with `steppe operator api -X PUT /v1/client/gc\\?node_id=NODE_ID`.',
    },
    SECRETS_SWAPPABLE: {
      cause: 'The secrets of these allocations can be swapped out',
      remedy: 'Turn swap off, or use Linux 6.4 or newer outside of a user namespace.',
      isMinor: true,
    },
    NO_CGROUPS: {
      cause: 'Its process tasks run without resource limits',
      remedy: 'Let its agent write to cgroups with the cpu and memory controllers, and restart it.',
    },
    NO_PIDS_LIMIT: {
      cause: 'Its tasks run without a limit on processes',
      remedy:
        "Enable the pids controller, or delegate it to the agent's container. Then restart its agent and its tasks.",
    },
    CORES_SHARED: {
      cause: 'Its tasks may use cores that others have reserved',
      remedy: "Remove the cause, which the agent's log has, and restart the agent.",
    },
    NO_SANDBOX: {
      cause: 'It has no sandbox for exec, java and node tasks',
      remedy: 'Remove that cause, and restart its agent.',
    },
    NO_SECCOMP: {
      cause: 'It cannot load a seccomp filter for sandboxed tasks',
      remedy: 'On x64 and arm64, install perl, and restart its agent.',
    },
    CHROOT_KEPT: {
      cause: 'Its sandboxed tasks cannot drop the capability sys_chroot',
      remedy: 'Add /usr/bin/setpriv and its libraries to chroot_env, and restart its agent.',
      isMinor: true,
    },
    TASKS_UNLIMITED: { cause: 'These allocations were started without resource limits', remedy: RESTART },
    TASKS_UNFILTERED: { cause: 'These allocations were started without a seccomp filter', remedy: RESTART },
    FILES_VISIBLE: {
      cause: "Sandboxed allocations see an agent's files that should be hidden",
      remedy: `${RESTART} Replace the secrets in files that their users could read.`,
    },
    DOWNLOADS_UNISOLATED: {
      cause: "Its downloads of artifacts are not isolated from the node's files",
      remedy: 'Let its agent create mount namespaces, leave disable_filesystem_isolation unset, and restart it.',
    },
    DOWNLOADS_SEE_FILES: {
      cause: 'These directories are not hidden from its downloads, because Steppe or Node.js is installed in them',
      remedy: 'Install both elsewhere, and restart its agent.',
      isMinor: true,
    },
    TEMPLATES_IN_AGENT: {
      cause: 'It renders templates in the main thread, where a job can stall the agent',
      remedy: 'Install Steppe again, or add the program template-renderer to your bundle. Then restart its agent.',
    },
    ENGINE_WITHOUT_LIMITS: {
      cause: 'Its container engine cannot enforce all resource limits',
      remedy:
        'Enable these cgroup controllers. A rootless engine needs cgroup v2, with the controllers delegated to its user. Then restart the engine and the agent.',
    },
    INGRESS_PORTS_OPEN: {
      cause: 'Its other tasks can take the ports of the ingress while that restarts',
      remedy:
        'Remove that cause and restart the ingress, or move it with `steppe ingress enable -node=NAME`. Until then, keep jobs that you do not trust off this node.',
    },
    ENGINE_WITHOUT_SECCOMP: {
      cause: 'Its container engine applies no seccomp filter',
      remedy: "Enable the engine's default seccomp profile, and restart the engine and the agent.",
    },
  } satisfies Record<IsolationGap['code'], Advice>),
);
const IMPLIED_WITHOUT_ROOT: ReadonlySet<string> = new Set(['NO_TMPFS', 'SECRETS_ON_DISK', 'NO_SANDBOX']);

function outcomeOf(subject: Subject, { code, detail }: ReportedGap, isExpected: boolean): Outcome {
  if (code === 'UNKNOWN') return { subject, reason: detail };
  const {
    cause,
    remedy,
    isMinor = false,
  } = ADVICE.get(code) ?? {
    cause: `It reports ${code}`,
    remedy: 'Run this command with the version of Steppe that the node has.',
  };
  return {
    severity: isExpected || isMinor ? 'info' : 'warning',
    subject,
    kind: code,
    cause: `${cause}: ${detail}`,
    remedy,
  };
}

function judgeNode({ isDev, nodeId }: AgentSettings, { subject, isolation }: AgentFacts): readonly Outcome[] {
  const judge = (gaps: readonly ReportedGap[] | undefined): readonly Outcome[] => {
    if (gaps === undefined) return [{ subject, reason: NOT_SUPPORTED }];
    // Whoever runs an agent without root has chosen to do without these protections.
    const isUnprivileged = gaps.some(({ code }) => code === 'NOT_ROOT');
    return gaps
      .filter(({ code }) => !isUnprivileged || !IMPLIED_WITHOUT_ROOT.has(code))
      .map((gap) => ({ ...outcomeOf(subject, gap, isDev || isUnprivileged), values: { NODE_ID: shellWord(nodeId) } }));
  };
  return isolation === undefined ? [] : given(isolation, judge, subject);
}

/** Reports where a node has fallen back to weaker isolation. */
export const ISOLATION_CHECK: Check = {
  id: 'security.isolation',
  judge: ({ region, machine }) => {
    const reported = new Set(
      region.agents.flatMap(({ isolation }) => (isolation && valueOf(isolation)) ?? []).map(({ detail }) => detail),
    );
    // The directories of this machine reveal some gaps without a token, and for an agent of any version.
    const local = machine.agents.flatMap(({ isolation = [], cgroups }) =>
      isolation
        .filter(({ detail }) => !reported.has(detail))
        .map((gap) => outcomeOf(MACHINE, gap, cgroups === 'not-root')),
    );
    return [...local, ...eachAgent(region, settingsOf, judgeNode)];
  },
};
