import type { EpochMs, LogicalId, OperationId, StackId } from '../common/index.ts';

/**
 * What a modeled custom resource handler changed outside its stack. A modeled handler records at
 * least one such event per request, with no effects if it had nothing to change. A request without
 * one went to a handler whose effects are unknown.
 */
export interface HandlerEffectsEvent {
  readonly type: 'handler-effects';
  readonly atMs: EpochMs;
  /** The stack of the custom resource. */
  readonly stackId: StackId;
  readonly stackName: string;
  readonly logicalId: LogicalId;
  readonly requestType: 'Create' | 'Update' | 'Delete';
  readonly handler: 'copilot-env-controller' | 'copilot-custom-domain';
  readonly effects: readonly HandlerEffect[];
}

export type HandlerEffect = StackUpdateEffect | DomainEffect | RecordEffect;

/** The handler started an update of another stack, which has its own events. */
export interface StackUpdateEffect {
  readonly kind: 'stack-updated';
  readonly stackId: StackId;
  readonly stackName: string;
  readonly operationId: OperationId;
  readonly parameters: readonly ParameterChange[];
  /** The resources that the update adds and removes if it succeeds. */
  readonly added: readonly AffectedResource[];
  readonly removed: readonly AffectedResource[];
}

export interface ParameterChange {
  readonly name: string;
  readonly before: string;
  readonly after: string;
}

interface AffectedResource {
  readonly logicalId: LogicalId;
  readonly type: string;
}

interface DomainEffect {
  readonly kind: 'domain-associated' | 'domain-disassociated';
  readonly domain: string;
  readonly serviceArn: string;
}

/** A CNAME record in Route 53. */
interface RecordEffect {
  readonly kind: 'record-written' | 'record-deleted';
  readonly purpose: 'domain' | 'validation';
  readonly zone: string;
  readonly name: string;
  readonly value: string;
}

/** Returns a phrase such as `deletes the CNAME record www.example.com`. */
export function describeHandlerEffect(effect: HandlerEffect): string {
  if (effect.kind === 'stack-updated') {
    const changes = effect.parameters.map(
      ({ name, before, after }) => `${name} from "${before}" to "${after}"`,
    );
    return `updates stack ${effect.stackName}: ${changes.join(', ')}`;
  }
  if ('domain' in effect) {
    const verb = effect.kind === 'domain-associated' ? 'associates' : 'disassociates';
    return `${verb} the custom domain ${effect.domain}`;
  }
  const verb = effect.kind === 'record-written' ? 'writes' : 'deletes';
  const purpose = effect.purpose === 'validation' ? 'certificate validation ' : '';
  return `${verb} the ${purpose}CNAME record ${effect.name}`;
}
