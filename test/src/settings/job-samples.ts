import { fromPlain, type AttributeShape, type ContentShape } from '@steppe/hcl';
import { block } from './job-api.js';
import { hasKeys, JOB_SHAPE } from './job-schema.js';

/** Arguments that make a block valid, as lines of a job file. */
const REQUIRED: Readonly<Record<string, readonly string[]>> = {
  check: ['type = "http"', 'path = "/"', 'interval = "5s"', 'timeout = "1s"'],
  scaling: ['max = 2'],
  secret: ['provider = "nomad"', 'path = "path"'],
  service: ['name = "web"', 'port = "p"'],
  template: ['data = "text"', 'destination = "local/file"'],
  task: ['driver = "raw_exec"'],
  volume: ['type = "host"', 'source = "data"'],
};

/** Values for keys that do not accept just any, by the end of their path. */
const VALUES: Readonly<Record<string, unknown>> = {
  '.network.mode': 'bridge',
  '.numa.affinity': 'require',
  '.selinux_label': 'z',
};

/** Samples of fields that only JSON has: additions to a job. */
const JSON_VALUES: Readonly<Record<string, object>> = {
  'job.ConsulNamespace': { ConsulNamespace: 'team' },
  'job.VaultNamespace': { VaultNamespace: 'team' },
  'job.Dispatched': { Dispatched: true },
  'job.Payload': { Payload: 'eA==' },
  'job.periodic.SpecType': { Type: 'batch', Periodic: { Specs: ['@daily'], SpecType: 'other' } },
};

/** Sets a key in the JSON of its sample, if job files cannot. */
export function withJsonKey(job: Readonly<Record<string, unknown>>, key: string): Readonly<Record<string, unknown>> {
  if (!key.endsWith('.service.Namespace')) return { ...job, ...JSON_VALUES[key] };
  const withNamespace = (name: string, value: unknown): unknown =>
    name === 'Services' && Array.isArray(value) ? value.map((each: object) => ({ ...each, Namespace: 'team' })) : value;
  return JSON.parse(JSON.stringify(job), withNamespace) as typeof job;
}

/** One value of each type. Durations are texts. */
const CANDIDATES = [['x'], [1], { a: 'x' }, '1s', 1, true];

function valueFor(key: string, attribute: AttributeShape): unknown {
  const isAccepted = (value: unknown): boolean => {
    try {
      attribute.read(fromPlain(value));
      return true;
    } catch {
      return false;
    }
  };
  return Object.entries(VALUES).find(([end]) => key.endsWith(end))?.[1] ?? CANDIDATES.find(isAccepted);
}

/** The lines of a block that set a key. @param rest - the part of the key's path inside the block */
function linesFor(key: string, shape: ContentShape, [name, ...rest]: readonly string[]): readonly string[] {
  if (!hasKeys(shape)) return [shape === 'free' ? 'a = "x"' : `a = ${JSON.stringify(valueFor(key, shape.each))}`];
  if (name === undefined) return [];
  const [inner, attribute] = [shape.blocks[name], shape.attributes[name]];
  if (inner === undefined)
    return attribute === undefined ? [] : [`${name} = ${JSON.stringify(valueFor(key, attribute))}`];
  const lines = linesFor(key, inner.shape, rest);
  // Gateways have blocks named `service`, too.
  const isOfGateway = key.includes('.gateway.') && !rest.includes('gateway');
  const required = (isOfGateway ? [] : (REQUIRED[name] ?? [])).filter((line) => !line.startsWith(`${rest[0]} =`));
  const task = name === 'group' && rest[0] !== 'task' ? [PLAIN_TASK] : [];
  const network = name === 'group' && rest.includes('service') ? [BRIDGE] : [];
  return [block(inner.labels === undefined ? name : `${name} "cpu"`, ...required, ...lines, ...network, ...task)];
}

const BRIDGE = block('network', 'mode = "bridge"', 'port "p" {}');
const PLAIN_TASK = block('task "t"', 'driver = "raw_exec"');

/** A small job file that sets a key. If only JSON has that key, see {@link withJsonKey}. */
export function sampleJobFile(id: string, key: string): string {
  const [, ...path] = key.split('.');
  const lines = key in JSON_VALUES ? [] : linesFor(key, JOB_SHAPE, path);
  return block(`job "${id}"`, ...lines, path[0] === 'group' ? '' : block('group "g"', PLAIN_TASK));
}
