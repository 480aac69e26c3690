import { Info } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { Link } from 'wouter-preact';
import { jobLink } from '../../data/job-link.js';
import { readersOf } from './readers.js';
import type { VariableKey } from './variable-address.js';

function purposeOf({ Path, Namespace }: VariableKey): ComponentChildren {
  if (Path.startsWith('nomad/job-templates/')) {
    return (
      <>
        This is a template for <Link href="/jobs/run">new jobs</Link>. The item "template" is the job file.
      </>
    );
  }
  const readers = readersOf(Path);
  if (readers === undefined) return undefined;
  const { job, group, task } = readers;
  if (job === undefined) return `All tasks in the namespace ${Namespace} can read this variable.`;
  const link = <Link href={jobLink({ ID: job, Namespace })}>{job}</Link>;
  if (group === undefined) return <>All tasks of the job {link} can read this variable.</>;
  return (
    <>
      {task === undefined ? 'The tasks' : `The task "${task}"`} of the group "{group}" in the job {link} can read this
      variable.
    </>
  );
}

/** Says which tasks read a variable without a policy, or what else it is for. */
export function ReadersPart({ of: key }: { readonly of: VariableKey }) {
  const purpose = purposeOf(key);
  if (purpose === undefined) return null;
  return (
    <p class="field-note">
      <Info /> {purpose}
    </p>
  );
}
