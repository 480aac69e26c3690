import type { Allocation } from '@steppe/api';
import { Flame } from 'lucide-preact';
import type { ComponentProps } from 'preact';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { readText } from '../../data/read-text.js';
import { counted, formatBytes } from '../../data/units.js';
import { Action } from '../../parts/action.js';
import { Card } from '../../parts/card.js';
import { Facts } from '../../parts/facts.js';
import { FlameGraph } from '../../parts/flame-graph.js';
import { framesOf } from '../../parts/frames.js';
import { usePolled } from '../../parts/usage/use-polled.js';
import { groupOf } from './group-of.js';

const PROFILE_SECONDS = 5;
const PAUSE_MS = 5_000;
/** A CPU profile has nanoseconds, and a task is sampled every 10 ms. */
const NS_PER_SAMPLE = 1e7;
const KINDS = [
  {
    kind: 'cpu',
    label: 'Profile CPU',
    measure: 'the time',
    format: (ns: number) => counted(Math.round(ns / NS_PER_SAMPLE), 'sample'),
  },
  {
    kind: 'heap',
    label: 'Profile heap',
    measure: `the memory that was allocated in ${PROFILE_SECONDS} seconds and kept`,
    format: formatBytes,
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
  const [shown, setShown] = useState<ComponentProps<typeof FlameGraph>>();
  const { value, error } = usePolled(
    'stats',
    (signal) => client.get('/v1/client/allocation/{id}/stats', { id, task }, { signal }),
    PAUSE_MS,
  );
  const stats = error === undefined ? value?.Tasks[task]?.RuntimeStats : undefined;
  const actions = KINDS.map(({ kind, label, measure, format }) => {
    const capture = async (): Promise<undefined> => {
      const query = { id, task, kind, seconds: PROFILE_SECONDS, format: 'collapsed' };
      setShown({ profile: framesOf(await readText('/v1/client/allocation/{id}/profile', query)), measure, format });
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
