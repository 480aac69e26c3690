import type { DataAnswer, DataRequest, TemplateData } from './data-request.js';

/** Forwards and records the data requests of one render. */
export class DataRecorder implements TemplateData {
  readonly #data: TemplateData;
  readonly #requests = new Map<string, DataRequest>();
  readonly #missing = new Map<string, DataRequest>();

  constructor(data: TemplateData) {
    this.#data = data;
  }

  /** The distinct requests, in order of first use. */
  get requests(): readonly DataRequest[] {
    return [...this.#requests.values()];
  }

  /** The requests whose data has not arrived. */
  get missing(): readonly DataRequest[] {
    return [...this.#missing.values()];
  }

  read<R extends DataRequest>(request: R): DataAnswer<R['kind']> {
    const key = JSON.stringify(request);
    this.#requests.set(key, request);
    const answer = this.#data.read(request);
    if (answer.state === 'pending') this.#missing.set(key, request);
    return answer;
  }
}
