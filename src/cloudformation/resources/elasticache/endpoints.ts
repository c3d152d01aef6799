import { getUrlSuffix, type JsonObject } from '../../../base/common/index.ts';
import type { AttributeContext } from '../context.ts';
import type { AttributeGenerator } from '../definition.ts';
import { randomLowercase } from '../generic/random-values.ts';

// Source: ElastiCache user guide, "Finding connection endpoints in ElastiCache".

/** Abbreviates a Region as in ElastiCache hostnames: `ap-southeast-2` is `apse2`. */
function getDomain({ env: { region } }: AttributeContext): string {
  const code = region.replace(/(north|south|east|west|central|gov)/g, (word) => word.charAt(0));
  return `${code.replaceAll('-', '')}.cache.${getUrlSuffix(region)}`;
}

function getPort({ desired: { Port, Engine } }: AttributeContext): string {
  return String(Port ?? (/^memcached$/i.test(String(Engine)) ? 11_211 : 6379));
}

function toEndpoint(context: AttributeContext, host: string, Port = getPort(context)): JsonObject {
  return { Address: `${host}.${getDomain(context)}`.toLowerCase(), Port };
}

export const generateClusterEndpoints: AttributeGenerator = (context) => {
  const base = `${context.name}.${randomLowercase(context.random, 6)}`;
  return {
    RedisEndpoint: toEndpoint(context, `${base}.0001`),
    ConfigurationEndpoint: toEndpoint(context, `${base}.cfg`),
  };
};

/** With encryption in transit, the role comes first so that one wildcard certificate matches. */
export const generateGroupEndpoints: AttributeGenerator = (context) => {
  const { name, random, desired } = context;
  const id = randomLowercase(random, 6);
  const [primary, reader, configuration] =
    desired['TransitEncryptionEnabled'] === true
      ? [`master.${name}.${id}`, `replica.${name}.${id}`, `clustercfg.${name}.${id}`]
      : [`${name}.${id}.ng.0001`, `${name}-ro.${id}.ng.0001`, `${name}.${id}.clustercfg`];
  const [node, port] = [`${name}-002.${id}.0001.${getDomain(context)}`, getPort(context)];
  return {
    PrimaryEndPoint: toEndpoint(context, primary),
    ReaderEndPoint: toEndpoint(context, reader),
    ConfigurationEndPoint: toEndpoint(context, configuration),
    ReadEndPoint: { Addresses: node, Ports: port, AddressesList: [node], PortsList: [port] },
  };
};

/** The reader endpoint has the same name and the next port. */
export const generateServerlessEndpoints: AttributeGenerator = (context) => {
  const host = `${context.name}-${randomLowercase(context.random, 6)}.serverless`;
  return {
    Endpoint: toEndpoint(context, host),
    ReaderEndpoint: toEndpoint(context, host, String(Number(getPort(context)) + 1)),
  };
};
