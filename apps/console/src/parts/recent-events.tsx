import type { Event, Events } from '@steppe/api';
import { UnexpectedResponse } from '@steppe/api';
import { useEffect, useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { client } from '../data/client.js';
import { problemOf } from '../data/use-live.js';
import { whileConnected } from '../data/while-connected.js';
import { jobLink } from '../data/job-link.js';

const MAX_EVENTS = 12;
const PAUSE_MS = 3_000;
/** What is interesting at a glance. Evaluations and allocations of a busy region would push it out. */
const TOPICS = ['Job', 'Deployment', 'Node'];
/** Changes that follow from others. */
const CONSEQUENCES: ReadonlySet<string> = new Set(['PlanResult', 'AllocationUpdated', 'EvaluationUpdated']);

/** What an event is about, in words: the name of a job or node, where the key is an id. */
const subjectOf = ({ Payload: { Deployment, Node }, Key }: Event): string => Node?.Name ?? Deployment?.JobID ?? Key;

/** The page of what an event is about. */
function linkOf({ Topic, Payload: { Deployment }, Key, Namespace }: Event): string {
  return Topic === 'Node' ? `/clients/${Key}` : jobLink({ ID: Deployment?.JobID ?? Key, Namespace });
}

/** What happened to a job, by the names of the API. */
const OF_JOBS: Readonly<Record<string, string>> = {
  JobRegistered: 'submitted',
  JobDeregistered: 'stopped',
  JobBatchDeregistered: 'garbage collected',
};

/** The last event of a node may be older than the change, such as when its agent starts again. */
function changeOfNode({ Events: events, Status }: NonNullable<Event['Payload']['Node']>, index: number): string {
  const last = events?.at(-1);
  return last?.CreateIndex === index ? last.Message : Status;
}

/** What happened, in words. Nodes and deployments have their own descriptions. */
function changeOf({ Type, Index, Payload: { Deployment, Node } }: Event): string {
  const said = Deployment?.StatusDescription ?? (Node ? changeOfNode(Node, Index) : OF_JOBS[Type]);
  return said || Type.replace(/([a-z])([A-Z])/g, '$1 $2').toLowerCase();
}

/** Opens the stream of events. Many tokens are for a single namespace, which then has to be named. */
async function* eventsOf(signal: AbortSignal): AsyncGenerator<Events> {
  const open = (namespace: string, topic: readonly string[]) =>
    client.stream('/v1/event/stream', { namespace, topic }, { signal });
  try {
    yield* open('*', TOPICS);
  } catch (error) {
    if (!(error instanceof UnexpectedResponse) || error.status !== 403) throw error;
    const [only, ...others] = await client.get('/v1/namespaces');
    if (only === undefined || others.length > 0) throw error;
    yield* open(only.Name, ['Job', 'Deployment']);
  }
}

/** Agents replay buffered events on every new connection. */
const keyOf = ({ Index, Topic, Key }: Event): string => `${Index} ${Topic} ${Key}`;

/** The first events of a list, without duplicates. */
const latestOf = (events: readonly Event[]): readonly Event[] =>
  [...new Map(events.map((event) => [keyOf(event), event])).values()].slice(0, MAX_EVENTS);

/** The latest changes of jobs, deployments and nodes. */
export function RecentEvents() {
  const [events, setEvents] = useState<readonly Event[]>([]);
  const [problem, setProblem] = useState<string>();
  useEffect(() => {
    const leave = new AbortController();
    const follow = async (signal: AbortSignal): Promise<void> => {
      for await (const { Events: batch = [] } of eventsOf(signal)) {
        const latest = batch.filter(({ Type }) => !CONSEQUENCES.has(Type)).toReversed();
        setProblem(undefined);
        setEvents((before) => latestOf([...latest, ...before]));
      }
    };
    const again = async (signal: AbortSignal): Promise<void> => {
      while (!signal.aborted) {
        await follow(signal).catch((error: unknown) => signal.aborted || setProblem(problemOf(error)));
        await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
      }
    };
    whileConnected((signal) => void again(signal), leave.signal);
    return () => leave.abort();
  }, []);
  return (
    <>
      {problem === undefined ? null : <p class="quiet">{problem}</p>}
      {problem === undefined && events.length === 0 ? <p class="quiet">No events yet.</p> : null}
      <ul class="plain">
        {events.map((event) => (
          <li key={keyOf(event)}>
            {event.Topic} <Link href={linkOf(event)}>{subjectOf(event)}</Link>: {changeOf(event)}
          </li>
        ))}
      </ul>
    </>
  );
}
