import * as v from 'valibot';
import { readRecordFile } from '../host/record-file.js';

export const PORT_RECORD = 'ingress-ports.json';

const PORTS = v.optional(v.array(v.number()), []);
const RECORD = v.object({
  ports: PORTS,
  /** Those that the next allocation will have too. */
  staticPorts: PORTS,
  /** Those that the agent has withdrawn from the kernel's source ports. */
  reserved: PORTS,
  /** By the name of the task; a text says why it was started without one. */
  passes: v.optional(
    v.record(
      v.string(),
      v.union([
        v.string(),
        v.object({ gid: v.number(), cgroups: v.optional(v.array(v.pipe(v.string(), v.digits()))) }),
      ]),
    ),
    {},
  ),
});

/** What a node keeps for the ingress. */
export type PortRecord = Readonly<v.InferOutput<typeof RECORD>>;

export const NO_PORT_RECORD: PortRecord = { ports: [], staticPorts: [], reserved: [], passes: {} };

/** A record that cannot be read is made again from the allocations. */
export const readPortRecord = (file: string): Promise<PortRecord> =>
  readRecordFile(file)
    .then((value) => v.parse(RECORD, value))
    .catch(() => NO_PORT_RECORD);
