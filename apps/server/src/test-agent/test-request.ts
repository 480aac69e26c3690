export interface TestRequest {
  /** Default: `GET`, or `POST` with a body. */
  readonly method?: string;
  /** Sent as JSON, unless it is a string. */
  readonly body?: unknown;
  /** Default: the management token. With `''`, the request is anonymous. */
  readonly token?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface TestReply<Body> {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** Parsed if it is JSON; otherwise the text. */
  readonly body: Body;
}

export async function sendRequest<Body>(url: string, request: TestRequest): Promise<TestReply<Body>> {
  const { body, method = body === undefined ? 'GET' : 'POST', token = '', headers } = request;
  const response = await fetch(url, {
    method,
    headers: { ...(token === '' ? {} : { 'X-Nomad-Token': token }), ...headers },
    ...(body === undefined ? {} : { body: typeof body === 'string' ? body : JSON.stringify(body) }),
  });
  const text = await response.text();
  const isJson = text !== '' && response.headers.get('content-type')?.startsWith('application/json') === true;
  return {
    status: response.status,
    headers: Object.fromEntries(response.headers),
    body: (isJson ? JSON.parse(text) : text) as Body,
  };
}
