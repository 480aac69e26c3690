import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect } from 'node:net';

const PORT = 8_600;
const TIMEOUT_MS = 10_000;
const TYPES = { A: 1, SRV: 33 };
/** An OPT record that accepts 8,192 bytes. */
const OPT = [0, 0, 41, 0x20, 0, 0, 0, 0, 0, 0, 0];

export interface DnsQuery {
  readonly service: string;
  readonly type: keyof typeof TYPES;
  readonly transport: 'UDP' | 'EDNS' | 'TCP';
}

/** Repeats a query, one at a time and at least once. @returns the number of answers in each reply */
export async function askRepeatedly(host: string, query: DnsQuery, durationMs: number): Promise<readonly number[]> {
  const message = encodeQuery(query);
  const signal = AbortSignal.timeout(durationMs + TIMEOUT_MS);
  const endMs = performance.now() + durationMs;
  const socket = createSocket('udp4');
  const askByUdp = async (): Promise<Buffer> => {
    socket.send(message, PORT, host);
    return ((await once(socket, 'message', { signal })) as [Buffer])[0];
  };
  const answers: number[] = [];
  try {
    do answers.push((await (query.transport === 'TCP' ? askByTcp(host, message) : askByUdp())).readUInt16BE(6));
    while (performance.now() < endMs);
    return answers;
  } finally {
    socket.close();
  }
}

/** Uses a connection for one query, as a resolver does after a truncated reply. */
async function askByTcp(host: string, message: Buffer): Promise<Buffer> {
  const socket = connect({ host, port: PORT }).setTimeout(TIMEOUT_MS, () => socket.destroy());
  socket.write(Buffer.from([0, message.length, ...message]));
  let reply = Buffer.alloc(0);
  for await (const chunk of socket as AsyncIterable<Buffer>) {
    reply = Buffer.concat([reply, chunk]);
    if (reply.length > 2 && reply.length === 2 + reply.readUInt16BE(0)) return reply.subarray(2);
  }
  throw new Error(`${host} closed the connection without a reply`);
}

function encodeQuery({ service, type, transport }: DnsQuery): Buffer {
  const hasOpt = transport === 'EDNS';
  const header = [0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, Number(hasOpt)];
  const name = [service, 'service', 'consul', ''].flatMap((label) => [label.length, ...Buffer.from(label)]);
  return Buffer.from([...header, ...name, 0, TYPES[type], 0, 1, ...(hasOpt ? OPT : [])]);
}
