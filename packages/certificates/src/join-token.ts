import { createHash } from 'node:crypto';
import type { AgentRole } from './agent-names.js';
import { certificateError } from './errors.js';

/** The parts of a join token. All but the role are lower-case hex. */
export interface JoinTokenParts {
  /** Tells the joining machine what to prepare. Servers go by the role that they have stored. */
  readonly role: AgentRole;
  readonly id: string;
  readonly secret: string;
  /** See `caPin`. */
  readonly pin: string;
}

export const JOIN_TOKEN_BYTES = { id: 6, secret: 16 } as const;

const PREFIX = 'steppe1';
const TOKEN = /^steppe1-(server|client)-([\da-f]{12})-([\da-f]{32})-([\da-f]{64})-[\da-f]{4}$/;
/** A token has this length for both roles. */
const LENGTH = 130;

/** One word that needs no quotes in a shell. Its checksum tells a copying mistake from a server with another CA. */
export function formatJoinToken({ role, id, secret, pin }: JoinTokenParts): string {
  const text = [PREFIX, role, id, secret, pin].join('-');
  return `${text}-${createHash('sha256').update(text).digest('hex').slice(0, 4)}`;
}

/** Ignores white space around the token. @throws JOIN_TOKEN_MALFORMED */
export function parseJoinToken(given: string): JoinTokenParts {
  const text = given.trim();
  const [, role, id = '', secret = '', pin = ''] = TOKEN.exec(text) ?? [];
  const parts = { role: role === 'server' ? 'server' : 'client', id, secret, pin } as const;
  if (formatJoinToken(parts) === text) return parts;
  throw certificateError('JOIN_TOKEN_MALFORMED', problemOf(text));
}

function problemOf(text: string): string {
  if (!/^steppe\d+-/.test(text)) {
    return `this is not a join token, which begins with "${PREFIX}-"; "steppe join-token create" prints one`;
  }
  if (!text.startsWith(`${PREFIX}-`)) return 'the join token is from a newer version of Steppe; upgrade this machine';
  return text.length < LENGTH
    ? `the join token is incomplete: it has ${text.length} of ${LENGTH} characters; copy it again`
    : 'the join token has been altered; copy it again';
}
