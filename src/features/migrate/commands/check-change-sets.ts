import { toPascalCase } from '../../../analysis/evidence/index.ts';
import {
  isObject,
  type JsonObject,
  type JsonValue,
  UserError,
} from '../../../base/common/index.ts';
import { isFolder, listFiles, parseEvidence, readText } from '../../internal/index.ts';
import { checkRetainChangeSets, type MigrationReport } from '../index.ts';
import { readRecordedUrls } from './retain-record.ts';

export interface ChangeSetCheckRequest {
  /** Files, directories, or `-` for standard input. */
  readonly files: readonly string[];
  readonly standardInput: string;
  /** The output directory of `migrate retain`. */
  readonly retained: string | undefined;
}

const HINT =
  'Save the complete output of "aws cloudformation describe-change-set" as JSON or YAML, without --query.';

/** @throws UserError if a file is not the output of describe-change-set */
export function runChangeSetCheck(request: ChangeSetCheckRequest): MigrationReport {
  const { files, standardInput, retained } = request;
  const sets = files
    .flatMap((path) => (path !== '-' && isFolder(path) ? listFiles(path) : [path]))
    .flatMap((file) =>
      file === '-'
        ? parseChangeSets(standardInput, 'standard input')
        : parseChangeSets(readText(file, HINT), file),
    );
  if (sets.length === 0) {
    throw new UserError('InvalidTarget', `${files.join(', ')} has no files`, { hint: HINT });
  }
  return checkRetainChangeSets(
    sets,
    retained === undefined ? undefined : readRecordedUrls(retained),
  );
}

function parseChangeSets(text: string, file: string): JsonObject[] {
  const parsed = parseEvidence(text, (value) => toChangeSets(value).length > 0);
  if ('documents' in parsed) return toChangeSets([...parsed.documents]);
  const message = `Cannot read a change set from ${file}: ${parsed.problem}`;
  throw new UserError('InvalidTarget', message, { hint: HINT });
}

/** Returns nothing unless every document is a change set, so that none goes unchecked. */
function toChangeSets(value: JsonValue): JsonObject[] {
  const sets = [value].flat(2).map((item) => (isObject(item) ? toPascalCase(item) : {}));
  return sets.every(({ ChangeSetId, Status }) => ChangeSetId && Status) ? sets : [];
}
