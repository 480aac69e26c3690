import type { Job } from '@steppe/domain';
import { isAppService } from '@steppe/domain/apps/internal';
import { isTraefikTag, tagsOfJob } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { SERVICE_INSTANCES } from '@steppe/state/internal';
import { definitionInTag, ingressTagProblems, namespacePolicyOf } from '#ingress';
import { readIngressPolicy } from './ingress-policy.js';

/** Names the tags that the ingress leaves out. They are no error, because another proxy may read them. */
export function tagWarnings(reader: StateReader, job: Job): readonly string[] {
  if (!tagsOfJob(job).some(isTraefikTag)) return [];
  const { namespaces, terms } = readIngressPolicy(reader);
  if (!namespaces.includes(job.namespace)) return [];
  let names: ReadonlySet<string> | undefined;
  const isDefined = (name: string): boolean => (names ??= readNamesOfOthers(reader, job)).has(name);
  return ingressTagProblems(job, namespacePolicyOf(terms, job.namespace), isAppService(job), isDefined);
}

/** The routers, services and middlewares that the instances of the namespace's other jobs define. */
const readNamesOfOthers = (reader: StateReader, { namespace, id }: Job): ReadonlySet<string> =>
  new Set(
    [...reader.find(SERVICE_INSTANCES, 'routed', namespace)]
      .filter(({ jobId, isDeleted }) => jobId !== id && !isDeleted)
      .flatMap(({ tags }) => tags.flatMap((tag) => definitionInTag(tag)?.name ?? [])),
  );
