import type { ACLExplanation } from '@steppe/api';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { fetchOwnAccessor } from '../../data/use-allowed.js';
import { Action } from '../../parts/action.js';
import { Card } from '../../parts/card.js';
import { Label } from '../../parts/label.js';
import { Field } from './form-parts.js';

function Verdict({ of: { Allowed, AlsoChecks } }: { readonly of: ACLExplanation }) {
  if (!Allowed) return <Label status="denied" tone="danger" />;
  return AlsoChecks === null ? (
    <Label status="allowed" tone="success" />
  ) : (
    <Label status="conditionally allowed" tone="info" />
  );
}

/** Why a token may send a request or not, and which rule would allow it. @param isManager - may ask about other tokens */
export function Explain({ isManager }: { readonly isManager: boolean }) {
  const [method, setMethod] = useState('GET');
  const [path, setPath] = useState('/v1/jobs');
  const [accessor, setAccessor] = useState('');
  const [answer, setAnswer] = useState<ACLExplanation & { readonly request: string }>();
  const ask = async (): Promise<undefined> => {
    setAnswer(undefined);
    const Token = (isManager ? accessor.trim() : '') || (await fetchOwnAccessor());
    const asked = { ...(Token === '' ? {} : { Token }), Method: method, Path: path };
    setAnswer({ ...(await client.put('/v1/acl/explain', {}, asked)), request: `${method} ${path}` });
    return undefined;
  };
  return (
    <>
      <Card title="Why is a request allowed or denied?">
        <form class="stacked access-form" onSubmit={(event) => event.preventDefault()}>
          <div class="access-request">
            <label>
              Method
              <select value={method} onChange={({ currentTarget }) => setMethod(currentTarget.value)}>
                {['GET', 'PUT', 'DELETE'].map((name) => (
                  <option key={name}>{name}</option>
                ))}
              </select>
            </label>
            <Field label="Path" hint="Such as /v1/job/web?namespace=apps" value={path} onInput={setPath} />
            {isManager ? (
              <Field label="Accessor ID" placeholder="Your token" value={accessor} onInput={setAccessor} />
            ) : null}
          </div>
          <div class="actions">
            <Action kind="primary" run={ask}>
              Explain
            </Action>
          </div>
        </form>
      </Card>
      <div role="status">
        {answer === undefined ? null : (
          <Card title={answer.request} actions={<Verdict of={answer} />}>
            <ul class="rows">
              {answer.Checks.map(({ Check, Reason, Grant }, index) => (
                <li key={`${index} ${Check}`} class="access-check">
                  <p>
                    {Reason.charAt(0).toUpperCase() + Reason.slice(1)}{' '}
                    <span class="quiet">
                      (check <code>{Check}</code>)
                    </span>
                  </p>
                  {Grant === null ? null : (
                    <>
                      <p class="quiet">This rule would allow it:</p>
                      <pre class="text">{Grant}</pre>
                    </>
                  )}
                </li>
              ))}
              {answer.AlsoChecks !== null ? (
                <li>The agent also checks: {answer.AlsoChecks}</li>
              ) : answer.Checks.length === 0 ? (
                <li>This request needs no permission.</li>
              ) : null}
            </ul>
          </Card>
        )}
      </div>
    </>
  );
}
