// The working directory of the tests has examples, which `explain` would take for the project.

import * as app from '../../src/features/index.ts';

export const explainEvidence: typeof app.explainEvidence = (request) =>
  app.explainEvidence({ project: false, ...request });

export const explainFromAws: typeof app.explainFromAws = (request) =>
  app.explainFromAws({ project: false, ...request });
