import { REDACTED } from '@steppe/values/internal';
import { redactIfJoinQuery } from '../join/join-secrets.js';

const SECRET_FLAGS: ReadonlySet<string> = new Set(
  [
    'acl-replication-token',
    'client-intro-token',
    'client-key',
    'consul-auth',
    'consul-token',
    'encrypt',
    'vault-token',
  ].flatMap((name) => [`-${name}`, `--${name}`]),
);

/** The command line of an agent without its secrets. With `enable_debug`, it is served without a token. */
export const redactArguments = (argv: readonly string[]): string[] =>
  argv.map((argument, at) => {
    if (SECRET_FLAGS.has(argv[at - 1] ?? '')) return REDACTED;
    const [flag = ''] = argument.split('=', 1);
    return flag !== argument && SECRET_FLAGS.has(flag) ? `${flag}=${REDACTED}` : redactIfJoinQuery(argument);
  });
