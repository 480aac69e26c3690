import type { AppEvent } from '@steppe/apps';
import type { Report } from '@steppe/apps/internal';
import { oneLine } from '@steppe/values/internal';
import { LiveText } from '../deployment/live-text.js';
import { printableOutput } from '../format/control-characters.js';
import { printWarnings } from '../job/job-warnings.js';
import type { CliIo } from '../shared/cli-io.js';

const BAR_WIDTH = 30;

export const warnTo =
  (io: CliIo) =>
  (text: string): void =>
    io.writeError(`Warning: ${oneLine(text)}\n`);

/** @param isVerbose - false leaves out details, and shows uploads only on a terminal */
export function eventPrinter(io: CliIo, isVerbose = true): Report {
  const printUpload = uploadPrinter(io, isVerbose);
  const decoders = { stdout: new TextDecoder(), stderr: new TextDecoder() };
  return (event) => {
    switch (event.type) {
      case 'warning':
        return warnTo(io)(event.message);
      case 'notice':
      case 'detail':
        return isVerbose || event.type === 'notice' ? io.writeError(`${oneLine(event.message)}\n`) : undefined;
      case 'build-output':
        return io.writeError(event.bytes);
      case 'download':
      case 'upload':
        return printUpload(event);
      case 'step':
        return io.writeOut(
          event.state === 'started'
            ? '==> Running the pre-deploy step\n'
            : 'The pre-deploy step has already succeeded for this release.\n',
        );
      case 'step-output': {
        // The output is sanitized even for a pipe, which often ends at a terminal, because another token may have
        // started the step.
        const text = decoders[event.stream].decode(event.bytes, { stream: true });
        return (event.stream === 'stdout' ? io.writeOut : io.writeError)(printableOutput(text));
      }
      default:
        return printWarnings({ Warnings: event.warnings }, io);
    }
  };
}

function uploadPrinter(
  io: CliIo,
  isVerbose: boolean,
): (event: Extract<AppEvent, { type: 'upload' | 'download' }>) => void {
  let live: LiveText | undefined;
  let shown = '';
  return ({ type, label, state, share }) => {
    const verb = type === 'upload' ? 'Upload' : 'Download';
    const bar = `[${'='.repeat(Math.floor(share * BAR_WIDTH)).padEnd(BAR_WIDTH)}] ${Math.floor(share * 100)}%`;
    if (state === 'skipped' && isVerbose) io.writeOut(`Skipping ${label}: the region has it\n`);
    if (state === 'sending' || state === 'receiving') {
      if (io.isTerminal && bar !== shown) (live ??= new LiveText(io)).show(`${verb}ing ${label}`, bar);
      else if (shown === '' && (isVerbose || type === 'download')) io.writeOut(`${verb}ing ${label}\n`);
      shown = bar;
      return;
    }
    if (state === 'sent' || state === 'received') live?.end('✓', `${verb}ed ${label}`, bar);
    live?.stop();
    [live, shown] = [undefined, ''];
  };
}
