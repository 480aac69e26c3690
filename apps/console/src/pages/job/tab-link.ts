import { jobLink } from '../../data/job-link.js';
import type { JobKey } from './job-key.js';

/** The address of a tab of a job's page. */
export const tabLink = ({ id, namespace }: JobKey, tab: string): string =>
  `${jobLink({ ID: id, Namespace: namespace })}?tab=${tab}`;
