import { hookFailure, TASK_EVENTS, type Variables } from '@steppe/client';
import { parseEnvFile, textFromBytes } from '@steppe/template';
import { errorMessage } from '@steppe/values';
import type { TemplateFile } from './template-file.js';

/** The variables in the files with `env`. @throws CLIENT_HOOK_FAILED */
export function envVariables(files: readonly TemplateFile[]): Variables {
  let variables: Variables = {};
  for (const { block, content } of files) {
    if (!block.env || content === undefined) continue;
    try {
      variables = { ...variables, ...parseEnvFile(textFromBytes(content)) };
    } catch (error) {
      const reason = `error parsing env template "${block.destination}": ${errorMessage(error)}`;
      const event = TASK_EVENTS.killingBecause(`Template failed to read environment variables: ${reason}`);
      throw hookFailure(event, 'fail', error);
    }
  }
  return variables;
}
