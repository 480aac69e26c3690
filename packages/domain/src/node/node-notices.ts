import { DISK_PRESSURE_PREFIX } from './disk-pressure.js';
import { RESTART_NOTICE } from './planned-restart.js';

/** Each of these texts begins a part of a node's status description. */
export const KEPT_DATA_NOTICE = 'It keeps the data of allocations that the servers do not know';
export const COPY_NOTICE = 'A copy of this node is held back';
export const MISSING_VOLUMES_NOTICE = 'It lacks the directories of host volumes';
export const HELD_VOLUMES_NOTICE = 'It holds host volumes whose restore or move is unfinished';

/** Begins the refusal of a machine whose node is in use. */
export const COPY_REFUSAL = 'another machine runs as this node';
/** Begins the health message of a server whose identity is in use. */
export const SERVER_COPY_REFUSAL = 'this server is a copy of the one that runs at';

const NOTICES = [
  ['pressure', DISK_PRESSURE_PREFIX],
  ['restarting', RESTART_NOTICE],
  ['copied', COPY_NOTICE],
  ['missing-volume', MISSING_VOLUMES_NOTICE],
  ['held-volume', HELD_VOLUMES_NOTICE],
  ['kept', KEPT_DATA_NOTICE],
] as const;

export interface NodeNotice {
  readonly kind: (typeof NOTICES)[number][0];
  readonly text: string;
}

/** Decodes a node's status description. Nomad's node has no other field for these notices, and stored nodes keep them there. */
export const decodeNodeNotices = (description: string): readonly NodeNotice[] =>
  description
    .split('; ')
    .flatMap((text) => NOTICES.flatMap(([kind, start]) => (text.startsWith(start) ? { kind, text } : [])));
