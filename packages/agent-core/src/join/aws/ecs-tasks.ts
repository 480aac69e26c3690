import type { JoinSettings } from '@steppe/config/internal';
import { decodeJson } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import { readPages } from '../cloud-session.js';
import type { AwsApi } from './aws-api.js';

const TEXT = v.nullish(v.string());
const CLUSTERS = v.object({ clusterArns: v.array(v.string()), nextToken: TEXT });
const TASK_ARNS = v.object({ taskArns: v.array(v.string()), nextToken: TEXT });
const ATTACHMENT = v.object({ details: v.nullish(v.array(v.object({ name: TEXT, value: TEXT })), []) });
const TASK = v.object({
  tags: v.nullish(v.array(v.object({ key: TEXT, value: TEXT })), []),
  attachments: v.nullish(v.array(ATTACHMENT), []),
});
const TASKS = v.object({ tasks: v.array(TASK) });

/** The private addresses of the tagged tasks, in one cluster or in all. */
export async function listEcsTasks(settings: JoinSettings, api: AwsApi): Promise<readonly string[]> {
  const { ecs_cluster: only } = settings;
  const clusters = only
    ? [only]
    : await readPages(async (nextToken) => {
        const page = await call(api, 'ListClusters', { nextToken }, CLUSTERS);
        return [page.clusterArns, page.nextToken];
      });
  const found: (readonly string[])[] = [];
  for (const cluster of clusters) found.push(await listCluster(cluster, settings, api));
  return found.flat();
}

function listCluster(cluster: string, settings: JoinSettings, api: AwsApi): Promise<readonly string[]> {
  const { ecs_family: family, tag_key: tagKey, tag_value: tagValue } = settings;
  return readPages(async (nextToken) => {
    // A page has up to 100 tasks, as many as DescribeTasks takes.
    const page = await call(api, 'ListTasks', { cluster, family, desiredStatus: 'RUNNING', nextToken }, TASK_ARNS);
    if (page.taskArns.length === 0) return [[], page.nextToken];
    const { tasks } = await call(api, 'DescribeTasks', { cluster, tasks: page.taskArns, include: ['TAGS'] }, TASKS);
    const addresses = tasks
      .filter(({ tags }) => tags.some(({ key, value }) => key === tagKey && value === tagValue))
      .flatMap(({ attachments }) => attachments.flatMap(({ details }) => details))
      .flatMap(({ name, value }) => (name === 'privateIPv4Address' && value ? [value] : []));
    return [addresses, page.nextToken];
  });
}

async function call<T>(api: AwsApi, action: string, input: object, schema: v.GenericSchema<unknown, T>): Promise<T> {
  const headers = {
    'content-type': 'application/x-amz-json-1.1',
    'x-amz-target': `AmazonEC2ContainerServiceV20141113.${action}`,
  };
  return decodeJson(schema, await api(headers, JSON.stringify(input)), { subject: `the reply to ${action}` });
}
