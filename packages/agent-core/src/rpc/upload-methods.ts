import { count, name, type Infer } from '@steppe/domain/schema/internal';
import { defineRpcStream } from '@steppe/rpc';
import { nodeRequest } from './node-request.js';

const READ_REQUEST = nodeRequest({ allocId: name, minIndex: count, digest: name });

/** From a node to any server, which authorizes it. Servers may call it because they may also be clients. */
export const UploadRead = defineRpcStream<Infer<typeof READ_REQUEST>>('Upload.Read', {
  callers: ['server', 'client'],
  items: 'bytes',
  schema: READ_REQUEST,
});
