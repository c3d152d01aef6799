import type { CustomResourceRequest } from '../../aws/lambda/index.ts';
import { asString, getMember } from '../../base/common/index.ts';
import type { AssumptionKind } from '../../base/events/index.ts';
import type { StackResource } from '../../cloudformation/engine/index.ts';

/** The types whose handlers are part of the CDK. */
const CDK_TYPES =
  /^Custom::(AWS$|AWSCDK|CDK|CrossRegion|CrossAccountZoneDelegation|CloudwatchLogResourcePolicy|DeleteExistingRecordSet|DescribeCognitoUserPoolClient|DynamoDBReplica|ECRAutoDeleteImages|LogRetention|OpenSearchAccessPolicy|S3AutoDeleteObjects|S3BucketNotifications|UserPoolCloudFrontDomainName|VpcRestrictDefaultSG)/;

/** The CDK uploads an asset under its hash. */
const ASSET_KEY = /[\da-f]{64}\.zip$/;

/**
 * Returns the kind of the assumption that a handler succeeds.
 *
 * @param handler - undefined if no stack owns it
 * @param wasTried - whether `--run-functions` has already tried to run it
 */
export function classifyHandler(
  { ResourceType: type }: CustomResourceRequest,
  handler: StackResource | undefined,
  wasTried: boolean,
): AssumptionKind {
  if (CDK_TYPES.test(type)) return 'custom-resource';
  return handler !== undefined && !wasTried && canRun(handler) ? 'runnable-handler' : 'handler';
}

function canRun({ properties: { Runtime, Handler, Code } }: StackResource): boolean {
  const inline = asString(getMember(Code, 'ZipFile'));
  // A function that calls AWS would fail here for lack of credentials.
  const hasCode =
    inline === undefined
      ? ASSET_KEY.test(asString(getMember(Code, 'S3Key')) ?? '')
      : !inline.includes('aws-sdk');
  // The CDK's provider framework only calls the user's function through the Lambda API.
  return hasCode && String(Runtime).startsWith('nodejs') && Handler !== 'framework.onEvent';
}
