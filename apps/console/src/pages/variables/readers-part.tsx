import { Link } from 'wouter-preact';
import { jobLink } from '../../data/job-link.js';
import { readersOf } from './readers.js';
import type { VariableKey } from './variable-address.js';

/** Says which tasks read a variable without a policy, or what else it is for. */
export function ReadersPart({ of: { Path, Namespace } }: { readonly of: VariableKey }) {
  if (Path.startsWith('nomad/job-templates/')) {
    return (
      <p>
        It is a template for <Link href="/jobs/run">new jobs</Link>: the item "template" is their job file.
      </p>
    );
  }
  const readers = readersOf(Path);
  if (readers === undefined) return null;
  const { job, group, task } = readers;
  if (job === undefined) return <p>All tasks in the namespace {Namespace} can read it.</p>;
  const link = <Link href={jobLink({ ID: job, Namespace })}>{job}</Link>;
  if (group === undefined) return <p>All tasks of the job {link} can read it.</p>;
  return (
    <p>
      {task === undefined ? 'The tasks' : `The task "${task}"`} of the group "{group}" in the job {link} can read it.
    </p>
  );
}
