// Prints the files that an import loads, one URL per line: `loaded-files.mjs PACKAGE`, resolved from the current directory.
import { execFileSync } from 'node:child_process';

// The debugger sees ES modules and CommonJS alike. A program from the command line resolves imports from its directory.
const PROGRAM = `
  import { Session } from 'node:inspector';
  const session = new Session();
  const urls = new Set();
  session.connect();
  session.post('Debugger.enable');
  session.on('Debugger.scriptParsed', ({ params }) => urls.add(params.url));
  await import(process.argv[1]);
  session.disconnect();
  console.log([...urls].filter((url) => url.startsWith('file:')).join('\\n'));
`;

execFileSync(process.execPath, ['--input-type=module', '--eval', PROGRAM, process.argv[2]], { stdio: 'inherit' });
