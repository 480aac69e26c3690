// The reason of a job can quote exit messages, errors of drivers and templates, and URLs, any of which may hold a value.
import type { HealthRow } from '../diagnosis/facts/region-reader.js';

/** Only these parts are passed on, as they are or as the sentence beside them. */
const KNOWN: readonly (readonly [RegExp, string?])[] = [
  [/Version \d{1,9} (?:failed to deploy|was reverted)/],
  [/Failed due to (?:unhealthy allocations|progress deadline)|Deployment marked as failed/],
  [/A drain will stop an allocation at its deadline, but its replacement has failed/],
  [/Keeps restarting|Kept restarting, and runs again/],
  [/Its allocations (?:keep failing and being replaced|kept failing, and the last replacement runs)/],
  [/Exit Code: -?\d{1,3}\b(?:, Signal: \d{1,2}\b)?(?:, but the task must keep running)?/],
  [/OOM Killed(?: at the memory limit of \d{1,9} MiB)?/],
  [/ is not passing|healthcheck: |its check kept failing/, 'A health check fails'],
  [/it is slower than checkTimeout/, 'It is slower than checkTimeout'],
  [/\bHTTP \d{3}\b/],
  [/max_run_duration/, 'It has exceeded its time limit, max_run_duration'],
  [/Missing: |: Waiting /, 'It waits for a value, a secret or a volume'],
  [/: [Tt]emplate[ :]/, 'A template cannot be rendered'],
  [/failed to download artifact/, 'An artifact cannot be downloaded'],
  [/[Ff]ailed to pull/, 'An image cannot be pulled'],
  [/The node (?:is down|is disconnected|had lost contact with the servers)/],
  [/The leader has not heard from the node of an allocation/],
  [/The work was interrupted by (?:a drain|a stop of its allocation)/],
  [/An allocation (?:has been pending for over \d{1,3} minutes|runs, but was not healthy during its deployment)/],
];

/** What the servers say by themselves about a job without an allocation at fault. */
const OF_SERVERS =
  /^(?:Last run: |Version \d{1,9} failed to deploy\. ){0,2}(?:Group "|No |Its launch at |Its runs are skipped)/;

/** The known parts of a text; empty if it has none. */
export function knownParts(text: string): string {
  const [own = ''] = text.split('Exit Message: ', 1);
  return KNOWN.flatMap(([pattern, sentence]) => pattern.exec(own)?.map((part) => sentence ?? part) ?? []).join('. ');
}

export function safeReason({ Reason, AllocID, ChildID, Task, Group, Volume, Status }: HealthRow): string {
  if ((AllocID === '' || Volume !== undefined) && OF_SERVERS.test(Reason)) return Reason;
  const place =
    Task === '' ? `Group ${JSON.stringify(Group)}` : `Task ${JSON.stringify(Task)} of group ${JSON.stringify(Group)}`;
  const why = knownParts(Reason) || (Task === '' ? `It is ${Status}` : 'It has failed, or cannot start');
  return [...(ChildID === '' ? [] : ['Last run']), ...(Group === '' ? [] : [place]), why].join(': ');
}
