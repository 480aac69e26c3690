import { UnexpectedResponse } from '@steppe/api';
import { Flame } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { readText } from '../../data/read-text.js';
import { hasAcl, useAllowed } from '../../data/use-allowed.js';
import { Action } from '../../parts/action.js';
import { Card } from '../../parts/card.js';
import { Empty } from '../../parts/empty.js';
import { FlameGraph } from '../../parts/flame-graph.js';
import { framesOf, type Frame } from '../../parts/frames.js';
import type { Target } from './target.js';

const PROFILE_SECONDS = 3;

/** Takes CPU profiles of an agent, and compares the last two. */
export function Profiles({ target }: { readonly target: Target }) {
  const isAllowed = useAllowed('GET /v1/agent/pprof/profile');
  const [profiles, setProfiles] = useState<readonly Frame[]>([]);
  const [latest, before] = profiles;
  const capture = async (): Promise<undefined> => {
    const asked = { ...target, rest: 'profile', seconds: PROFILE_SECONDS, format: 'collapsed' };
    const text = await readText('/v1/agent/pprof/{rest}', asked).catch((error: unknown) => {
      if (hasAcl || !(error instanceof UnexpectedResponse) || error.status !== 403) throw error;
      throw new Error('Profiling requires "enable_debug = true" in the agent configuration.');
    });
    setProfiles((earlier) => [framesOf(text), ...earlier].slice(0, 2));
    return undefined;
  };
  const action = (
    <Action kind="primary" icon={Flame} run={capture}>{`Profile the CPU for ${PROFILE_SECONDS} seconds`}</Action>
  );
  return (
    <Card title="CPU profile" actions={isAllowed ? action : undefined}>
      {latest === undefined ? (
        <Empty icon={Flame} title="No profile yet.">
          <p>
            {isAllowed
              ? 'A profile shows where the agent spends its CPU time. Take a second one to compare them.'
              : 'Profiling needs a token with the policy agent:write.'}
          </p>
        </Empty>
      ) : (
        <FlameGraph profile={latest} {...(before === undefined ? {} : { before })} />
      )}
    </Card>
  );
}
