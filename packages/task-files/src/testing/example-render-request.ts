import type { RenderRequest } from '../templates/render/render-messages.js';

export const exampleRenderRequest = (source: string, rest: Partial<RenderRequest> = {}): RenderRequest => ({
  source,
  delimiters: { left: '', right: '' },
  missingKey: 'zero',
  env: { NAME: 'web' },
  data: new Map(),
  otherData: new Map(),
  hasConsul: false,
  nowMs: 0,
  interfaces: [],
  files: { folder: '/task' },
  deniedFunctions: [],
  ...rest,
});
