import type { ACLExplanation } from '@steppe/api';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { ownAccessor } from '../../data/use-allowed.js';
import { Action } from '../../parts/action.js';
import { Label } from '../../parts/label.js';

/** Why a token may send a request or not, and which rule would allow it. */
export function Explain() {
  const [method, setMethod] = useState('GET');
  const [path, setPath] = useState('/v1/jobs');
  const [accessor, setAccessor] = useState('');
  const [answer, setAnswer] = useState<ACLExplanation>();
  const ask = async (): Promise<undefined> => {
    const Token = accessor.trim() || (await ownAccessor());
    setAnswer(
      await client.put('/v1/acl/explain', {}, { ...(Token === '' ? {} : { Token }), Method: method, Path: path }),
    );
    return undefined;
  };
  return (
    <section aria-labelledby="explain">
      <h2 id="explain">Why is it denied?</h2>
      <form class="stacked" onSubmit={(event) => event.preventDefault()}>
        <label>
          Method
          <select value={method} onChange={({ currentTarget }) => setMethod(currentTarget.value)}>
            {['GET', 'PUT', 'DELETE'].map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
        <label>
          Path
          <input value={path} onInput={({ currentTarget }) => setPath(currentTarget.value)} />
        </label>
        <label>
          Token accessor ID (default: your token)
          <input value={accessor} onInput={({ currentTarget }) => setAccessor(currentTarget.value)} />
        </label>
        <Action run={ask}>Explain</Action>
      </form>
      {answer === undefined ? null : (
        <div role="status">
          {answer.Allowed && answer.AlsoChecks !== null ? (
            <p>
              <Label status="pending" /> Allowed, subject to a further check: {answer.AlsoChecks}
            </p>
          ) : (
            <p>
              <Label status={answer.Allowed ? 'healthy' : 'failed'} /> {answer.Allowed ? 'Allowed' : 'Denied'}
            </p>
          )}
          <ul>
            {answer.Checks.map(({ Check, Reason, Grant }, index) => (
              <li key={`${index} ${Check}`}>
                {Check}: {Reason}
                {Grant === null ? null : (
                  <>
                    . This rule would allow it: <code>{Grant}</code>
                  </>
                )}
              </li>
            ))}
          </ul>
        </div>
      )}
    </section>
  );
}
