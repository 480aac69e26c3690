import { tokenMalformed, type AclError } from '../errors.js';

/** Error for a secret that is neither a UUID nor looks like a signed token. */
export const notAToken = (): AclError => tokenMalformed('not a UUID and not a signed token');
