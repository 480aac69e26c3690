import { apiError, json, type ApiRequest, type Reply } from '@steppe/http';
import type { StateReads } from '@steppe/region';
import type { HandlersOf } from '../resource.js';
import { readHeaders } from '../shared/read-headers.js';
import { blockingReadOptions } from '../shared/read-options.js';
import type { UNIMPLEMENTED_API } from './contract.js';

export class UnimplementedHandlers implements HandlersOf<typeof UNIMPLEMENTED_API> {
  readonly #reads: StateReads;

  constructor(reads: StateReads) {
    this.#reads = reads;
  }

  async listPlugins(request: ApiRequest): Promise<Reply> {
    const type = request.query.get('type');
    if (type === '') return json([]);
    if (type !== 'csi') throw apiError('OBJECT_TYPE_UNKNOWN');
    const read = await this.#reads.read([], blockingReadOptions(request), () => ({ index: 0, value: [] }));
    return json(read.value, readHeaders(read));
  }
}
