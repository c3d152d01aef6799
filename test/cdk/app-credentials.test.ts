/** Checks that boto3 finds credentials only in the user's own run of a Python app. */
import { test } from 'node:test';
import { assertOnlyOwnCalls, writePythonApp } from '../support/app-credentials.ts';
import { listSeeds, SEEDS } from '../support/seeds.ts';

for (const seed of listSeeds(Math.ceil(SEEDS / 34))) {
  test(`only the user's own run of a Python app makes a signed call (seed ${seed})`, (t) =>
    assertOnlyOwnCalls(t, writePythonApp, seed));
}
