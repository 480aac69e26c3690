import type { Allocation } from '@steppe/api';
import { Flame } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { readText } from '../../data/read-text.js';
import { formatBytes } from '../../data/units.js';
import { Action } from '../../parts/action.js';
import { Card } from '../../parts/card.js';
import { Facts } from '../../parts/facts.js';
import { FlameGraph } from '../../parts/flame-graph.js';
import { framesOf, type Frame } from '../../parts/frames.js';
import { usePolled } from '../../parts/usage/use-polled.js';
import { groupOf } from './group-of.js';

const PROFILE_SECONDS = 5;
const PAUSE_MS = 5_000;
const KINDS = [
  { kind: 'cpu', label: 'Profile CPU', measure: 'the time' },
  {
    kind: 'heap',
    label: 'Profile heap',
    measure: `the memory that was allocated in ${PROFILE_SECONDS} seconds and kept`,
  },
] as const;

/** A card for each running task of the `node` driver. */
export function RuntimeParts({ of }: { readonly of: Allocation }) {
  const tasks = (groupOf(of).Tasks ?? []).filter(
    ({ Name, Driver, Config }) =>
      Driver === 'node' && Config?.['isolation'] !== 'thread' && of.TaskStates?.[Name]?.State === 'running',
  );
  return (
    <>
      {tasks.map(({ Name }) => (
        <RuntimePart key={`${of.ID} ${Name}`} of={of} task={Name} />
      ))}
    </>
  );
}

/** The heap and event loop delay of a task, and its profiles. */
function RuntimePart({ of: { ID: id, Namespace }, task }: { readonly of: Allocation; readonly task: string }) {
  const [shown, setShown] = useState<{ readonly profile: Frame; readonly measure: string }>();
  const { value, error } = usePolled(
    'stats',
    (signal) => client.get('/v1/client/allocation/{id}/stats', { id, task }, { signal }),
    PAUSE_MS,
  );
  const stats = error === undefined ? value?.Tasks[task]?.RuntimeStats : undefined;
  const actions = KINDS.map(({ kind, label, measure }) => {
    const capture = async (): Promise<undefined> => {
      const query = { id, task, kind, seconds: PROFILE_SECONDS, format: 'collapsed' };
      setShown({ profile: framesOf(await readText('/v1/client/allocation/{id}/profile', query)), measure });
      return undefined;
    };
    return (
      <Action key={kind} needs={`NsOpAnyOf ${Namespace} alloc-profile`} icon={Flame} run={capture}>
        {label}
      </Action>
    );
  });
  return (
    <Card title={`Node.js runtime of ${task}`} actions={actions}>
      <Facts
        isInline
        of={[
          ['Heap', stats ? `${formatBytes(stats.HeapUsed)} of ${formatBytes(stats.HeapLimit)}` : 'unknown'],
          [
            'Event loop delay',
            stats ? `p99 ${stats.EventLoopDelayP99} ms, max ${stats.EventLoopDelayMax} ms` : 'unknown',
          ],
        ]}
      />
      {shown === undefined ? null : <FlameGraph key={shown.measure} {...shown} />}
    </Card>
  );
}
