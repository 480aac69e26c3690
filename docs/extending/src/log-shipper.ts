import { ContainerModule, defineExtension, TaskLogSink } from '@steppe/extension';

export default defineExtension({
  setup: ({ config: { url } }) => {
    if (typeof url !== 'string' || !URL.canParse(url)) throw new Error('url must be the URL of the log store');
    const post = async (items: readonly object[], signal: AbortSignal): Promise<void> => {
      const response = await fetch(url, {
        method: 'POST',
        headers: { 'Content-Type': 'application/x-ndjson' },
        body: items.map((item) => `${JSON.stringify(item)}\n`).join(''),
        signal,
      });
      await response.body?.cancel();
      // The agent repeats the call, so a line can arrive twice. Its `id` identifies it.
      if (!response.ok) throw new Error(`the log store answered ${response.status}`);
    };
    const shipper: TaskLogSink = {
      name: 'log-shipper',
      write: (lines, { signal }) => post(lines, signal),
      handleGap: (gap, { signal }) => post([{ ...gap, text: `${gap.bytes} bytes were lost` }], signal),
    };
    return new ContainerModule(({ bind }) => {
      bind(TaskLogSink).toConstantValue(shipper);
    });
  },
});
