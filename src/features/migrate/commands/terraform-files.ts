import { existsSync, statSync } from 'node:fs';
import { UserError } from '../../../base/common/index.ts';
import { readText } from '../../internal/index.ts';
import { PLAN_HINT, type Plan, parsePlan, parseState, STATE_HINT, type State } from '../index.ts';

const MAX_MEBIBYTES = 200;

/** @throws UserError `InvalidTarget` unless the file is the output of `terraform show -json PLAN` */
export function readPlan(file: string): Plan {
  return parsePlan(readLimitedText(file, PLAN_HINT), file);
}

/** @throws UserError `InvalidTarget` unless the file is a Terraform state */
export function readState(file: string): State {
  return parseState(readLimitedText(file, STATE_HINT), file);
}

function readLimitedText(file: string, hint: string): string {
  if (existsSync(file) && statSync(file).size > MAX_MEBIBYTES * 2 ** 20) {
    throw new UserError('InvalidTarget', `${file} is larger than ${MAX_MEBIBYTES} MiB`, {
      hint: 'Move the resources that are not part of the migration to another root.',
    });
  }
  return readText(file, hint);
}
