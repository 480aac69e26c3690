import { expect, test } from '@jest/globals';
import express, { type RequestHandler } from 'express';
import { isMeantFor, routerOf } from './express-layers.js';

const pass: RequestHandler = (_request, _response, next) => next();

test('finds the routes of a router below a path, and middleware at a path', () => {
  const app = express().use(pass).use('/v1', express.Router().get('/apps', pass)).use('/v1/sites', pass);
  const found = ['/v1/apps', '/v1/sites', '/v1/jobs'].map((path) => isMeantFor(routerOf(app).stack, ['GET'], path));
  expect(found).toEqual([true, true, false]);
});
