/** A program that answers 192.0.2.99 to all queries for IPv4 addresses. */
export const recursorProgram = (
  port: number,
): string => `const socket = require('node:dgram').createSocket('udp4', (query, { port, address }) => {
  const end = query.indexOf(0, 12) + 5;
  const record = query.readUInt16BE(end - 4) === 1 ? 'c00c00010001000000000004c0000263' : '';
  const reply = Buffer.concat([query.subarray(0, end), Buffer.from(record, 'hex')]);
  reply.write('81800001000' + (record ? 1 : 0) + '00000000', 2, 'hex');
  socket.send(reply, port, address);
}).bind(${port}, '127.0.0.1');
process.stdin.on('end', () => process.exit()).resume()`;
