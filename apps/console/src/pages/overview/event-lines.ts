import type { Deployment, Event, Job, Node } from '@steppe/api';
import { jobLink } from '../../data/job-link.js';
import { shortened } from '../../data/message-text.js';
import type { Tone } from '../../parts/label.js';
import { ENDED } from '../job/deployment-progress.js';
import { progressOf } from './deployment-progress.js';
import { timeOf } from './problem.js';

/** Something that has happened. A later event with the same key replaces it. */
export interface EventLine {
  readonly key: string;
  readonly index: number;
  readonly tone: Tone;
  readonly subject: string;
  readonly href: string;
  readonly text: string;
  /** Unix milliseconds. */
  readonly atMs: number;
  /** Whether the event has no time, so that `atMs` is only used for sorting. */
  readonly isUndated?: boolean;
}

const MAX_LINES = 8;
const MS_PER_NS = 1e-6;
const MAX_TEXT = 200;

/** A version of a job has one line, from its submission to the end of its deployment. */
const releaseKey = (namespace: string, id: string, createIndex: number, version: number): string =>
  `${namespace}/${id} ${createIndex} ${version}`;

function outcomeOf(deployment: Deployment): readonly [Tone, string] {
  const { Status, StatusDescription, JobVersion } = deployment;
  const version = `Version ${JobVersion}`;
  if (Status === 'successful') return ['success', `${version} deployed`];
  if (Status === 'failed') {
    const [, stable] = /rolling back to job version (\d+)$/.exec(StatusDescription) ?? [];
    return [
      'danger',
      stable === undefined ? `${version} failed to deploy` : `${version} failed, reverted to version ${stable}`,
    ];
  }
  const lead = `Deployment of version ${JobVersion}`;
  if (Status === 'cancelled') return ['neutral', `${lead} cancelled`];
  if (Status === 'paused') return ['warning', `${lead} paused`];
  return [
    'info',
    progressOf(deployment).needsPromotion ? `Canaries of version ${JobVersion} became healthy` : `${lead} started`,
  ];
}

function ofDeployment(deployment: Deployment, index: number): EventLine {
  const { JobID, Namespace, JobCreateIndex, JobVersion, Status, CreateTime, ModifyTime } = deployment;
  const [tone, text] = outcomeOf(deployment);
  const hasChanged = [...ENDED, 'paused'].includes(Status) || progressOf(deployment).needsPromotion;
  return {
    key: releaseKey(Namespace, JobID, JobCreateIndex, JobVersion),
    index,
    tone,
    subject: JobID,
    href: jobLink({ ID: JobID, Namespace }),
    text,
    atMs: (hasChanged ? ModifyTime : CreateTime) * MS_PER_NS,
  };
}

function ofJob(job: Job, { Type, Index: index, Payload }: Event, latestMs: number): readonly EventLine[] {
  const { ID, Namespace, ParentID, CreateIndex, Version, SubmitTime, JobModifyIndex, Stop } = job;
  // Launches would push out everything else. Other types follow from scheduling and garbage collection.
  if (ParentID !== '' || !['JobRegistered', 'JobDeregistered'].includes(Type)) return [];
  const key = releaseKey(Namespace, ID, CreateIndex, Version);
  const line = { key, index, tone: 'neutral', subject: ID, href: jobLink(job), atMs: SubmitTime * MS_PER_NS } as const;
  if (Payload.Deleted === true) {
    return [
      { ...line, key: `${key} purged`, text: 'Job purged', atMs: Math.max(line.atMs, latestMs), isUndated: true },
    ];
  }
  return JobModifyIndex === index ? [{ ...line, text: Stop ? 'Job stopped' : `Version ${Version} submitted` }] : [];
}

/** A node also changes without an event of its own, such as when its agent starts again. */
const ofNode = ({ ID, Name, Events }: Node, index: number): readonly EventLine[] =>
  (Events ?? [])
    .filter(({ CreateIndex }) => CreateIndex === index)
    .map(({ Message, Timestamp }) => ({
      key: `${ID} ${Message}`,
      index,
      tone: /heartbeat missed/.test(Message)
        ? 'danger'
        : /ineligible|drain strategy/.test(Message)
          ? 'warning'
          : 'neutral',
      subject: Name,
      href: `/clients/${ID}`,
      text: shortened(Message, MAX_TEXT),
      atMs: timeOf(Timestamp),
    }));

function linesOf(event: Event, latestMs: number): readonly EventLine[] {
  const { Deployment: deployment, Job: job, Node: node } = event.Payload;
  if (deployment !== undefined) return [ofDeployment(deployment, event.Index)];
  if (node !== undefined) return ofNode(node, event.Index);
  return job === undefined ? [] : ofJob(job, event, latestMs);
}

/** Adds events to the newest lines. Agents replay old events on every new connection, which changes nothing. */
export function withEvents(before: readonly EventLine[], events: readonly Event[]): readonly EventLine[] {
  const lines = new Map(before.map((line) => [line.key, line]));
  for (const event of events) {
    const earlier = before.find(({ index }) => index < event.Index);
    for (const line of linesOf(event, earlier?.atMs ?? 0)) {
      if (line.index >= (lines.get(line.key)?.index ?? 0)) lines.set(line.key, line);
    }
  }
  return [...lines.values()].toSorted((a, b) => b.atMs - a.atMs || b.index - a.index).slice(0, MAX_LINES);
}
