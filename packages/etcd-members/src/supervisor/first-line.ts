import type { Clock } from '@steppe/runtime';
import { peerTimers } from '@steppe/runtime/internal';
import type { Socket } from 'node:net';

const LINE_END = 10;
const MAX_BYTES = 4_096;

/**
 * Reads the first line from a socket, without the newline, and leaves the rest unread.
 * @throws an `Error` if the line is too long, the timeout expires or the socket closes
 */
export function readFirstLine(socket: Socket, timeoutMs: number, clock: Clock): Promise<string> {
  return new Promise((resolve, reject) => {
    let read = Buffer.alloc(0);
    const over = (finish: () => void): void => {
      timer.cancel();
      socket.off('data', onData).off('error', onError).off('close', onClose);
      socket.pause();
      finish();
    };
    const onError = (error: Error): void => over(() => reject(error));
    const onClose = (): void => over(() => reject(new Error('the connection was closed')));
    const onData = (chunk: Buffer): void => {
      read = Buffer.concat([read, chunk]);
      const end = read.indexOf(LINE_END);
      if (end < 0 && read.length <= MAX_BYTES) return;
      over(() => {
        if (end < 0 || end > MAX_BYTES) {
          reject(new Error('the first line is too long'));
          return;
        }
        if (end + 1 < read.length) socket.unshift(read.subarray(end + 1));
        resolve(read.toString('utf8', 0, end));
      });
    };
    const timer = peerTimers(clock).setTimer(timeoutMs, () =>
      onError(new Error(`no response within ${Math.round(timeoutMs)} ms`)),
    );
    socket.on('data', onData).once('error', onError).once('close', onClose);
  });
}
