import { flag, integer, list, optional, text, wireSchema, type WireOf } from '../wire/wire-schema.js';

const FIELDS = {
  /** What is missing, such as `driver`, `constraint`, `memory` or `port`. */
  kind: text('Kind'),
  /** One line for people. */
  message: text('Message'),
  /** Number of nodes that it applies to. */
  nodes: integer('Nodes'),
};

/** A reason why a group could not be placed. */
export const PLACEMENT_CAUSE_WIRE = wireSchema('PlacementCause', FIELDS);

/** A fuller message, and the permissions that its reader needs. */
const DETAIL_WIRE = wireSchema({
  message: text('Message'),
  /** Whether it needs `node:read`. */
  isAboutNodes: flag('AboutNodes'),
  /** It needs `read-job` in this namespace, unless that is empty. */
  namespace: text('Namespace'),
});

/** A cause as it is stored. The API's schema lacks the details, so they reach no reader by accident. */
export const STORED_PLACEMENT_CAUSE_WIRE = wireSchema({
  ...FIELDS,
  /** The fullest first. */
  details: optional(list('Details', DETAIL_WIRE, { sparse: true })),
});
export type PlacementCause = WireOf<typeof STORED_PLACEMENT_CAUSE_WIRE>;

/** What the reader of a cause may see. */
export interface CauseReader {
  readonly mayReadNodes: boolean;
  mayReadJobs(namespace: string): boolean;
}

/** The fullest message of a cause that a reader may see. */
export const causeMessage = ({ message, details = [] }: PlacementCause, reader: CauseReader): string =>
  details.find(
    ({ isAboutNodes, namespace }) =>
      (!isAboutNodes || reader.mayReadNodes) && (namespace === '' || reader.mayReadJobs(namespace)),
  )?.message ?? message;
