import { UnexpectedResponse } from '@steppe/api';
import { Download, Flame, Hourglass, MemoryStick, type LucideIcon } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { readBody } from '../../data/read-text.js';
import { saveFile } from '../../data/save-file.js';
import { formatBytes, formatSeconds } from '../../data/units.js';
import { hasAcl, useAllowed } from '../../data/use-allowed.js';
import { Action } from '../../parts/action.js';
import { Card } from '../../parts/card.js';
import { framesOf } from '../../parts/frames.js';
import { ProfileView, type Capture } from './profile-view.js';
import type { Target } from './target.js';

const PROFILE_SECONDS = 3;

interface ProfileKind {
  /** The last segment of the profile's path in the API. */
  readonly name: string;
  readonly seconds?: number;
  readonly title: string;
  readonly action: string;
  readonly icon: LucideIcon;
  readonly purpose: string;
  /** The quantity that the widths in the flame graph stand for, such as "the time". */
  readonly measure: string;
  readonly format: (amount: number) => string;
}

const formatNanoseconds = (ns: number): string => formatSeconds(ns / 1e9);

const CPU: ProfileKind = {
  name: 'profile',
  seconds: PROFILE_SECONDS,
  title: 'CPU profile',
  action: `Profile the CPU for ${PROFILE_SECONDS} seconds`,
  icon: Flame,
  purpose: 'Shows where the agent spends its CPU time. Take a second profile to compare them.',
  measure: 'the time',
  format: formatNanoseconds,
};

const HEAP: ProfileKind = {
  name: 'heap',
  title: 'Heap profile',
  action: 'Profile the heap',
  icon: MemoryStick,
  purpose: 'Shows which functions allocated the memory that is in use. A second profile shows what has grown.',
  measure: 'the memory',
  format: formatBytes,
};

const BLOCK: ProfileKind = {
  name: 'block',
  title: 'Block profile',
  action: 'Show stalls',
  icon: Hourglass,
  purpose: 'Shows which functions have stalled the event loop since the agent started.',
  measure: 'the stalls',
  format: formatNanoseconds,
};

/** Shows the CPU, heap and block profiles of an agent. */
export function Profiles({ target }: { readonly target: Target }) {
  const saveSnapshot = async (): Promise<undefined> => {
    const name = `${target.node_id ?? target.server_id ?? 'agent'}.heapsnapshot`;
    await saveFile(name, '/v1/agent/pprof/heapsnapshot', target).catch(explainDenial);
    return undefined;
  };
  return (
    <>
      <ProfileCard kind={CPU} target={target} />
      <ProfileCard kind={HEAP} target={target}>
        <Action
          icon={Download}
          needs="GET /v1/agent/pprof/heapsnapshot"
          run={saveSnapshot}
          consequence="The agent stands still while it writes the snapshot, and the file has all of its secrets. Chrome's developer tools show what retains each object."
        >
          Download a snapshot
        </Action>
      </ProfileCard>
      <ProfileCard kind={BLOCK} target={target} />
    </>
  );
}

interface ProfileCardProps {
  readonly kind: ProfileKind;
  readonly target: Target;
  /** Further actions for the card's header. */
  readonly children?: ComponentChildren;
}

/** Takes profiles of one kind, and compares the last two. */
function ProfileCard({ kind, target, children }: ProfileCardProps) {
  const isAllowed = useAllowed(`GET /v1/agent/pprof/${kind.name}`);
  const [[latest, before], setCaptures] = useState<readonly Capture[]>([]);
  const capture = async (): Promise<undefined> => {
    const asked = { ...target, seconds: kind.seconds, format: 'collapsed' };
    const response = await client.download(`/v1/agent/pprof/${kind.name}`, asked).catch(explainDenial);
    const comments = response.header('x-steppe-profile-comments')?.split('\t') ?? [];
    const profile = framesOf(await readBody(response));
    setCaptures((earlier) => [{ profile, comments }, ...earlier].slice(0, 2));
    return undefined;
  };
  const actions = (
    <>
      {children}
      <Action kind={kind === CPU ? 'primary' : undefined} icon={kind.icon} run={capture}>
        {kind.action}
      </Action>
    </>
  );
  return (
    <Card title={kind.title} actions={isAllowed ? actions : undefined}>
      {latest === undefined ? (
        <p class="quiet">{isAllowed ? kind.purpose : 'Profiling needs a token with the policy agent:write.'}</p>
      ) : (
        <ProfileView {...kind} latest={latest} before={before} />
      )}
    </Card>
  );
}

/** Explains a 403 from an agent without ACLs, where its only cause is that `enable_debug` is off. */
function explainDenial(error: unknown): never {
  if (hasAcl || !(error instanceof UnexpectedResponse) || error.status !== 403) throw error;
  throw new Error('Profiling requires "enable_debug = true" in the agent configuration.');
}
