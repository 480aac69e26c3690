import type { JoinSettings } from '@steppe/config/internal';
import { compilePattern } from '@steppe/values';
import * as v from 'valibot';
import { CloudSession, readPages, type CloudContext } from '../cloud-session.js';
import { fetchProject, fetchToken } from './gce-identity.js';

const INSTANCE = v.object({
  tags: v.optional(v.object({ items: v.optional(v.array(v.string())) })),
  labels: v.optional(v.record(v.string(), v.string())),
  networkInterfaces: v.optional(v.array(v.object({ networkIP: v.optional(v.string()) })), []),
});
const PAGE = v.object({
  items: v.optional(v.record(v.string(), v.object({ instances: v.optional(v.array(INSTANCE), []) })), {}),
  nextPageToken: v.optional(v.string()),
});
/** Whole instances include their startup scripts, which are large and often hold secrets. */
const FIELDS = 'nextPageToken,items/*/instances(tags/items,labels,networkInterfaces/networkIP)';

/** `provider=gce`: the private addresses of the instances with a network tag, a label, or both. */
export async function discover(settings: JoinSettings, context: CloudContext): Promise<readonly string[]> {
  const session = new CloudSession(context);
  const { endpoint = 'https://compute.googleapis.com', zone_pattern: pattern } = settings;
  const zones = pattern === undefined ? /./ : compilePattern(`^(?:${pattern})$`);
  const project = settings['project_name'] ?? (await fetchProject(session));
  const headers = { authorization: `Bearer ${await fetchToken(settings['credentials_file'], session)}` };
  const { href } = new URL(`/compute/v1/projects/${encodeURIComponent(project)}/aggregated/instances`, endpoint);
  return readPages(async (pageToken) => {
    // Partial success, because servers are needed most while a zone is down.
    const query = new URLSearchParams({
      fields: FIELDS,
      returnPartialSuccess: 'true',
      ...(pageToken && { pageToken }),
    });
    const { items, nextPageToken } = await session.fetchJson(PAGE, { url: `${href}?${query.toString()}`, headers });
    const addresses = Object.entries(items)
      .flatMap(([zone, { instances }]) => (zones?.test(zone.replace('zones/', '')) ? instances : []))
      .filter((instance) => isSelected(instance, settings))
      .flatMap(({ networkInterfaces: [first] }) => first?.networkIP ?? []);
    return [addresses, nextPageToken];
  });
}

function isSelected({ tags, labels }: v.InferOutput<typeof INSTANCE>, settings: JoinSettings): boolean {
  const { tag_value: tag, label_key: key, label_value: value } = settings;
  return (tag === undefined || tags?.items?.includes(tag) === true) && (key === undefined || labels?.[key] === value);
}
