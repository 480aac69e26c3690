/** A curl command in a document, with the response that is shown below it. */
export interface CurlSample {
  readonly command: string;
  readonly method: string;
  readonly url: string;
  /** Lines such as `Accept: text/plain`. */
  readonly headers: readonly string[];
  readonly body: string | undefined;
  readonly response: {
    /** 200, unless the sample shows a status line. */
    readonly status: number;
    readonly headers: readonly string[];
    readonly body: string;
  };
}

/** Finds the curl commands in the code blocks of a document. @throws for an option that it does not know */
export function curlSamples(markdown: string): readonly CurlSample[] {
  const samples = markdown.replaceAll(/ \\\n +/g, ' ').matchAll(/^\$ (curl .*)\n([^]*?)(?=^\$ |^```)/gm);
  return [...samples].map(([, command = '', output = '']) => ({ ...requestOf(command), response: responseOf(output) }));
}

function requestOf(command: string): Omit<CurlSample, 'response'> {
  const words = [...command.matchAll(/"([^"]*)"|'([^']*)'|\S+/g)].map(([bare, a, b]) => a ?? b ?? bare);
  const unknown = words.find((word) => word.startsWith('-') && !/^-[XHdiDoN]?$/.test(word));
  if (unknown !== undefined) throw new Error(`unknown option ${unknown} in: ${command}`);
  const valuesOf = (option: string): readonly string[] => words.filter((_, at) => words[at - 1] === option);
  const [method = 'GET'] = valuesOf('-X');
  return { command, method, url: words.at(-1) ?? '', headers: valuesOf('-H'), body: valuesOf('-d')[0] };
}

function responseOf(output: string): CurlSample['response'] {
  const match = /^HTTP\/1\.1 (\d+).*\n((?:.+\n)*)([^]*)/.exec(output);
  const [, status = '200', head = '', body = output] = match ?? [];
  const headers = head.split('\n').filter((line) => line.includes(': '));
  return { status: Number(status), headers, body: body.trim() };
}
