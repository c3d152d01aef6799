import {
  asNumber,
  asText,
  extractName,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import type { LaunchType, StrategyItem } from '../model.ts';
import { distributeTasks } from '../placement/index.ts';
import { list } from './request-values.ts';

/** The capacity providers that every account has. */
export const FARGATE_PROVIDERS: readonly string[] = ['FARGATE', 'FARGATE_SPOT'];

/** Weight and base default to 0 (ECS rule 7.12). */
export function parseStrategyItems(value: JsonValue | undefined): readonly StrategyItem[] {
  return list(value).map(({ capacityProvider, weight, base }) => ({
    capacityProvider: extractName(asText(capacityProvider) ?? ''),
    weight: asNumber(weight) ?? 0,
    base: asNumber(base) ?? 0,
  }));
}

/** Normalizes a strategy for API responses. */
export function toStrategyJson(value: JsonValue | undefined): JsonObject[] {
  return parseStrategyItems(value).map((item) => ({ ...item }));
}

/** A strategy takes precedence over the launch type, which defaults to EC2 (ECS rule 1.59). */
export function getRequestLaunchType({
  capacityProviderStrategy,
  launchType,
}: JsonObject): LaunchType {
  const [first] = parseStrategyItems(capacityProviderStrategy); // Kinds never mix (ECS rule 7.14).
  if (first !== undefined) return getProviderLaunchType(first.capacityProvider);
  return launchType === 'FARGATE' || launchType === 'EXTERNAL' ? launchType : 'EC2';
}

export function getProviderLaunchType(capacityProvider: string): LaunchType {
  return FARGATE_PROVIDERS.includes(capacityProvider) ? 'FARGATE' : 'EC2';
}

/**
 * Picks the provider for the next task, or the first if none has a weight (ECS rules 7.12, 7.13).
 *
 * @param placed - existing task counts by provider
 */
export function chooseCapacityProvider(
  strategy: readonly StrategyItem[],
  placed: { readonly [provider: string]: number },
): string | null {
  const next = Math.max(distributeTasks(strategy, placed, 1).indexOf(1), 0);
  return strategy[next]?.capacityProvider ?? null;
}
