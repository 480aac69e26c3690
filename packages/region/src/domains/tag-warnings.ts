import type { Job } from '@steppe/domain';
import { ingressTagProblems, isTraefikTag, tagsOfJob, termsOf } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { isAppService } from '../apps/app-jobs.js';
import { readIngressPolicy } from './domain-owners.js';

/** Names the tags that the ingress leaves out. They are no error, because another proxy may read them. */
export function tagWarnings(reader: StateReader, job: Job): readonly string[] {
  if (!tagsOfJob(job).some(isTraefikTag)) return [];
  const { namespaces, terms } = readIngressPolicy(reader);
  if (!namespaces.includes(job.namespace)) return [];
  return ingressTagProblems(job, termsOf(terms, job.namespace), isAppService(job));
}
