export type * from './requests/check.ts';
export type * from './requests/common.ts';
export * from './requests/defaults.ts';
export type * from './requests/explain.ts';
export type * from './requests/operations.ts';
export type * from './requests/outcomes.ts';
export type * from './requests/queries.ts';
