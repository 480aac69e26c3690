import { GrpcError, GrpcStatus } from '@steppe/runtime/grpc/internal';
import { errorMessage } from '@steppe/values';
import { once } from 'node:events';
import { constants, open, type FileHandle } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { basename } from 'node:path';

const O_PATH = 0o10_000_000;

/**
 * Connects through a descriptor. This avoids the limit of 107 bytes on socket paths, and a plugin cannot redirect the
 * agent to another socket with a symbolic link.
 * @throws GrpcError
 */
export async function connectToPlugin(path: string): Promise<Socket> {
  let file: FileHandle | undefined;
  try {
    if (process.platform === 'linux') {
      file = await open(path, O_PATH | constants.O_NOFOLLOW);
      if (!(await file.stat()).isSocket()) throw new Error('not a socket');
    }
    const socket = connect({ path: file === undefined ? path : `/proc/self/fd/${file.fd}` });
    await once(socket, 'connect');
    return socket.on('error', () => undefined);
  } catch (error) {
    const cause = (error as NodeJS.ErrnoException).code ?? errorMessage(error);
    throw new GrpcError(GrpcStatus.unavailable, `the plugin is not listening on ${basename(path)} (${cause})`);
  } finally {
    await file?.close();
  }
}
