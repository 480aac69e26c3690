import { BUILD } from '@steppe/agent-core';
import { RESTART_LINK } from '@steppe/agent-core/internal';
import { createProcessHost } from '@steppe/setup/internal';
import { invoke } from '../dispatch/invoke.js';
import { withPrintableText } from '../format/control-characters.js';
import type { Command } from '../shared/command.js';
import { withProcessIo } from './process-io.js';

/** The commands that `steppe-worker` shares with `steppe`. */
const COMMANDS = {
  'config validate': async () => (await import('../agent/config-validate.js')).createConfigValidate('steppe-worker'),
  doctor: async () => (await import('../doctor/doctor.js')).createDoctor({ name: 'steppe-worker' }),
  upgrade: async () =>
    (await import('../upgrade/upgrade.js')).createUpgrade(({ environment, writeOut, writeError, input }) =>
      createProcessHost({
        version: BUILD.steppeVersion,
        environment,
        writeOut,
        writeError,
        input,
        restartLink: RESTART_LINK,
      }),
    ),
} satisfies Record<string, () => Promise<Command>>;

/** Runs one of them with the words after its name, without the table of commands. @returns the exit code */
export const runWorkerCommand = (
  program: string,
  name: keyof typeof COMMANDS,
  words: readonly string[],
): Promise<number> =>
  withProcessIo(
    (io) => invoke({ program, name, synopsis: '', load: COMMANDS[name] }, words, withPrintableText(io)),
    () => Promise.reject(new Error(`${name} runs no agent`)),
  );
