import type { JsonValue } from '../../../base/common/index.ts';

/** `{ Ref: AWS::NoValue }`, which removes its key or item (CloudFormation rule F27). */
export const NO_VALUE: unique symbol = Symbol('AWS::NoValue');

export type EvaluatedValue = JsonValue | typeof NO_VALUE;

/**
 * Marks a change set value that is only known after deployment. Also replaces a missing export, in
 * which case no resource is created (CloudFormation rules C9, C14).
 */
export const KNOWN_AFTER_APPLY = '{{changeSet:KNOWN_AFTER_APPLY}}';
