import * as v from 'valibot';

/**
 * `steppe leave` talks to its agent through these files in the role's state directory. A machine has no ACL token, and
 * whoever can write there has the agent's secrets anyway.
 */
export const LEAVE_FILES = {
  request: 'leave-request.json',
  reply: 'leave-reply.json',
  /** Exists from the start of a client's leave until the servers know of its return. */
  marker: 'leaving',
} as const;

export const LEAVE_REQUEST = v.object({
  id: v.string(),
  /** Only asks whether a server could leave. */
  isDryRun: v.boolean(),
  /** The deadline of a client's drain; 0 stops its allocations at once. */
  deadlineMs: v.pipe(v.number(), v.minValue(0)),
});

/** The reply stays until the next start of the agent, as the record that it has left. */
export const LEAVE_REPLY = v.object({
  id: v.string(),
  /** After `allowed`, `last` (no other server) and `refused` (the quorum needs it), the server has changed nothing. */
  status: v.picklist(['pending', 'left', 'allowed', 'last', 'refused', 'failed']),
  reason: v.optional(v.string()),
});

export type LeaveRequest = v.InferOutput<typeof LEAVE_REQUEST>;
export type LeaveOutcome = Omit<v.InferOutput<typeof LEAVE_REPLY>, 'id'>;
