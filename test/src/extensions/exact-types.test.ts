import { expect, test } from '@jest/globals';
import {
  ConsoleEntry,
  ContainerModule,
  defineRoute,
  empty,
  JobAdmission,
  shapes,
  type AdmissionRequest,
  type ConsoleLink,
  type ConsolePage,
  type ConsolePageContext,
} from '@steppe/extension';
import { Container } from 'inversify';

// The build checks the types in this file.
type Same<A, B> = [A, B, keyof A, keyof B] extends [B, A, keyof B, keyof A] ? true : false;
const typeOf = <Actual>(_value: Actual) => ({ is: <Expected>(same: Same<Actual, Expected>): boolean => same });

const { objectOf, listOf, mapOf, oneOf, orNull, TEXT, INTEGER, TIME } = shapes;
const ROUTE = { path: '/v1/x', methods: ['PUT'], summary: 'X.', acl: undefined } as const;
const BODY = objectOf(
  { Name: { ...TEXT, minLength: 1 }, Items: listOf(objectOf({ Size: orNull(INTEGER) })), Raw: { type: 'string' } },
  { Kind: oneOf('a', 'b'), Times: mapOf(TIME) },
);

interface Body {
  Name: string;
  Items: { Size: number | null }[];
  Raw: unknown;
  Kind?: 'a' | 'b';
  Times?: Record<string, string>;
}

test('a body has the type of its shape only if the pipeline checks it', () => {
  const checked = defineRoute({
    ...ROUTE,
    describes: { body: BODY },
    parameters: (query) => query.get('name'),
    handle: async (request) => {
      const body = await request.json();
      typeOf(body).is<Body>(true);
      typeOf(request.parameters).is<string>(true);
      return empty();
    },
  });
  const unchecked = defineRoute({
    ...ROUTE,
    describes: { body: BODY },
    validatesOwnBody: true,
    handle: async (request) => {
      const body = await request.json();
      typeOf(body).is<unknown>(true);
      return empty();
    },
  });
  expect([checked.validatesOwnBody, unchecked.validatesOwnBody]).toEqual([undefined, true]);
  expect(JSON.stringify(BODY)).not.toContain('~types');
});

class Runbooks implements ConsoleLink {
  readonly name = 'runbooks';
  readonly title = 'Runbooks';
  readonly url = 'https://wiki.example';
}

class Owners implements ConsolePage {
  readonly name = 'owners';
  readonly title = 'Owners';
  readonly page = { source: `export default ${String(({ path }: ConsolePageContext) => path)}` };
}

const countsOf = ({ taskGroups }: AdmissionRequest['job']): readonly string[] =>
  taskGroups.map(({ count }) => count.toFixed(0));

test('classes are console entries, and every rule gets a reader and a job with its defaults', () => {
  const container = new Container();
  container.load(
    new ContainerModule(({ bind }) => {
      bind(ConsoleEntry).to(Runbooks);
      bind(ConsoleEntry).to(Owners);
      bind(JobAdmission).toConstantValue({
        name: 'exact',
        admit: ({ job }, { reader }) => ({ warnings: [job, ...reader.jobs('*')].flatMap(countsOf) }),
      });
      const declared: JobAdmission = {
        name: 'declared',
        admit: ({ job, stored }, { reader }) => ({ warnings: [stored ?? job, ...reader.jobs('*')].flatMap(countsOf) }),
      };
      bind(JobAdmission).toConstantValue(declared);
    }),
  );
  const bound = [...container.getAll(ConsoleEntry), ...container.getAll(JobAdmission)];
  expect(bound.map(({ name }) => name)).toEqual(['runbooks', 'owners', 'exact', 'declared']);
});
