import type { TaskIdentity } from '@steppe/domain';
import { DEFAULT_IDENTITY } from '@steppe/domain/internal';
import { SECRETS_DIR } from '../alloc-fs/secrets-mounts.js';
import { TOKEN_VARIABLE } from '../interpolation/task-environment.js';

/** Environment variable for the identity's token, if the task wants one. */
export const tokenVariable = ({ name }: TaskIdentity): string =>
  name === DEFAULT_IDENTITY ? TOKEN_VARIABLE : `${TOKEN_VARIABLE}_${name}`;

/** File for the identity's token, relative to the task's directory, if the task wants one. */
export const tokenFile = ({ name, filepath }: TaskIdentity): string =>
  filepath || `${SECRETS_DIR}/${name === DEFAULT_IDENTITY ? 'nomad_token' : `nomad_${name}.jwt`}`;
