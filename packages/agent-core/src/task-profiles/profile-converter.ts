// Turns the capture of a task on stdin into a profile on stdout. Arguments: kind and format.
// It is a process of its own, so that no input can stall the agent or exhaust its heap.
import { formatProfile } from '@steppe/profiling';
import { errorMessage } from '@steppe/values';
import * as v from 'valibot';
import { EXIT_REFUSED, TASK_PROFILE_FORMATS, TASK_PROFILE_KINDS } from './conversion.js';
import { decodeCapture } from './decode-capture.js';

const ARGUMENTS = v.tuple([v.picklist(TASK_PROFILE_KINDS), v.picklist(TASK_PROFILE_FORMATS)]);

async function convert(): Promise<void> {
  const [kind, format] = v.parse(ARGUMENTS, process.argv.slice(2));
  const profile = await decodeCapture(process.stdin, { kind, timeMs: Date.now() });
  process.stdout.write((await formatProfile(profile, format, kind)).bytes);
}

convert().catch((error: unknown) => {
  process.stderr.write(errorMessage(error), () => process.exit(EXIT_REFUSED));
});
