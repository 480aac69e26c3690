import { redactValues } from '@steppe/runtime/internal';
import type { WireCapability } from '../wire/methods.js';

interface Sensitive {
  readonly secrets?: Readonly<Record<string, string>>;
  readonly capability?: WireCapability | undefined;
  readonly capabilities?: readonly WireCapability[];
}

const MAX_LENGTH = 1_024;

/** Removes a request's secrets and mount flags from a plugin's message, which often quotes a failed command. */
export function redactRequest(message: string, request: object): string {
  const { secrets = {}, capability, capabilities = [] }: Sensitive = request;
  const flags = [capability, ...capabilities].flatMap((each) => each?.mount?.mountFlags ?? []);
  const options = flags.flatMap((flag) => flag.split(','));
  const values = options.map((option) => option.slice(option.indexOf('=') + 1));
  const clean = redactValues(message, new Set([...Object.values(secrets), ...options, ...values]));
  const line = clean.replace(/\p{Cc}+/gu, ' ').trim();
  return line.length > MAX_LENGTH ? `${line.slice(0, MAX_LENGTH - 3)}...` : line;
}
