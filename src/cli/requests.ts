import { omitUndefined, UserError } from '../base/common/index.ts';
import type {
  AwsAccess,
  CommonOptions,
  DeleteRequest,
  DeployRequest,
  DiffRequest,
  ExecuteRequest,
  KubernetesOptions,
  Progress,
  RollbackRequest,
  ValidateRequest,
} from '../features/index.ts';
import type {
  AccountFlags,
  CommonFlags,
  DeleteFlags,
  DeployFlags,
  DiffFlags,
  KubernetesFlags,
  RollbackFlags,
  ValidateFlags,
} from './flags.ts';
import { parseTargetArguments } from './target-arguments.ts';

// Converts arguments and flags to requests. Callers add progress callbacks and standard input.

export function toCommonOptions(flags: CommonFlags): CommonOptions {
  if (flags.stateDir === '') {
    throw new UserError('InvalidOption', '--state-dir must not be empty', {
      hint: 'Check for an unset shell variable, or omit the option to use .overcast-cfn.',
    });
  }
  return {
    stateDir: flags.stateDir,
    lockTimeoutMs: flags.lockTimeout,
    ...omitUndefined({ region: flags.region, account: flags.account, scenario: flags.scenario }),
  };
}

/** Returns undefined without `--from-aws`. */
export function toAwsAccess({
  fromAws,
  profile,
  endpointUrl,
  mfaCodeProvider,
}: AccountFlags): AwsAccess | undefined {
  if (fromAws) return omitUndefined({ profile, endpointUrl, mfaCodeProvider });
  if (profile === undefined && endpointUrl === undefined) return undefined;
  throw new UserError('InvalidOption', '--profile and --endpoint-url require --from-aws', {
    hint: 'Add --from-aws to read from an AWS account, or remove the option.',
  });
}

export function toKubernetesOptions(flags: KubernetesFlags): KubernetesOptions {
  const { kubeContext, namespace, allowPrivileged } = flags;
  return omitUndefined({ kubeContext, namespace, allowPrivileged });
}

export function toDeployRequest(
  args: readonly string[],
  flags: DeployFlags,
): Omit<DeployRequest, keyof Progress> {
  if (flags.onFailure !== undefined && flags.disableRollback === true) {
    throw new UserError(
      'InvalidOption',
      '--on-failure and --disable-rollback cannot be used together',
      {
        hint: '--disable-rollback is equivalent to --on-failure DO_NOTHING. Remove one of them.',
      },
    );
  }
  const { target, stacks } = parseTargetArguments('deploy', args, flags);
  if (flags.apply !== undefined && (flags.watch || target === '-')) {
    throw new UserError('InvalidOption', 'Cannot use --apply with --watch or standard input', {
      hint: 'Specify a template file, and deploy it once.',
    });
  }
  if (flags.watch && target === '-') {
    throw new UserError('InvalidOption', '--watch cannot watch standard input', {
      hint: 'Specify a template file.',
    });
  }
  return {
    ...toCommonOptions(flags),
    ...toKubernetesOptions(flags),
    target,
    stacks,
    parameterOverrides: flags.parameterOverrides ?? {},
    capabilities: flags.capabilities ?? [],
    disableRollback: flags.disableRollback === true,
    runtime: flags.runtime,
    invent: flags.invent === true,
    predict: flags.predict,
    remove: flags.rm === true,
    execute: flags.execute !== false,
    images: flags.image ?? {},
    follow: flags.follow === true,
    ...omitUndefined({
      watchMs: flags.startWatch,
      startWatchMs: flags.startWatch,
      ignoresUndeclared: flags.ignoreUndeclared,
    }),
    ...(flags.terminationProtection && {
      terminationProtection: flags.terminationProtection === 'on',
    }),
    ...omitUndefined({
      assumeExisting: flags.assumeExisting,
      scale: flags.scale,
      test: flags.test,
      beforeUpdate: flags.beforeUpdate,
      testTimeoutMs: flags.testTimeout,
      outputsFile: flags.outputsFile,
    }),
    runFunctions: flags.runFunctions === true,
    checkImages: flags.checkImages === true,
    importExistingResources: flags.importExistingResources === true,
    ...omitUndefined({
      environment: flags.environment,
      config: flags.config,
      stackName: flags.stackName,
      tags: flags.tags,
      changeSet: flags.changeSet,
      resourcesToImport: flags.resourcesToImport,
      stackPolicy: flags.stackPolicy,
      parametersFile: flags.parametersFile,
      dockerfiles: flags.dockerfile,
      builds: flags.build,
      onFailure: flags.onFailure,
      timeoutInMinutes: flags.timeoutInMinutes,
      stabilizeTimeoutMs: flags.stabilizeTimeout,
      failFast: flags.failFast,
      timing: flags.timing,
      publish: flags.publish,
      registry: flags.registry,
      awsEndpoint: flags.awsEndpoint,
      secretsFile: flags.secretsFile,
      seed: flags.seed,
      ephemeral: flags.ephemeral ?? (flags.inPlace ? undefined : flags.watch),
      base: flags.base,
      baseParameters: flags.baseParameters,
      onlyNew: flags.onlyNew,
      strict: flags.strict,
      fromAws: flags.fromAws,
      profile: flags.profile,
      endpointUrl: flags.endpointUrl,
      mfaCodeProvider: flags.mfaCodeProvider,
      saveScenario: flags.saveScenario,
      roleArn: flags.roleArn,
      app: flags.app,
      context: flags.context,
      allowAppCredentials: flags.allowAppCredentials,
      failOn: flags.failOn,
      ignore: flags.ignore,
    }),
  };
}

export function toDeleteRequest(
  stackNames: readonly string[],
  flags: DeleteFlags,
): Omit<DeleteRequest, keyof Progress> {
  const { dryRun, stackName, parameterOverrides, parametersFile } = flags;
  if (!dryRun && (flags.fail ?? flags.failOn) !== undefined) {
    throw new UserError('InvalidOption', '--fail and --fail-on require --dry-run', {
      hint: 'Add --dry-run to preview the deletion, or remove the option to delete the stack.',
    });
  }
  if (!dryRun && (stackName ?? parameterOverrides ?? parametersFile) !== undefined) {
    throw new UserError('InvalidOption', 'Template options of delete require --dry-run', {
      hint: 'Add --dry-run to preview the deletion, or remove the options to delete the stack.',
    });
  }
  if (dryRun && flags.report !== undefined) {
    throw new UserError('InvalidOption', 'Cannot use --report with --dry-run', {
      hint: 'Use --output json and redirect it to a file.',
    });
  }
  return {
    ...toCommonOptions(flags),
    stackNames,
    retainResources: flags.retainResources ?? [],
    ...omitUndefined({
      dryRun,
      volumes: flags.volumes,
      stackName,
      parameterOverrides,
      parametersFile,
    }),
    predict: flags.predict,
    ...omitUndefined({ stabilizeTimeoutMs: flags.stabilizeTimeout }),
  };
}

export function toRollbackRequest(
  stackName: string,
  flags: RollbackFlags,
): Omit<RollbackRequest, keyof Progress> {
  return {
    ...toCommonOptions(flags),
    stackName,
    resourcesToSkip: flags.resourcesToSkip ?? [],
    predict: flags.predict,
    ...omitUndefined({ stabilizeTimeoutMs: flags.stabilizeTimeout, failFast: flags.failFast }),
  };
}

export function toValidateRequest(
  args: readonly string[],
  flags: ValidateFlags,
  command = 'validate',
): ValidateRequest {
  const { target, stacks } = parseTargetArguments(command, args, flags);
  return {
    ...toCommonOptions(flags),
    target,
    stacks,
    parameterOverrides: flags.parameterOverrides ?? {},
    capabilities: flags.capabilities ?? [],
    invent: flags.invent === true,
    ...omitUndefined({
      stackName: flags.stackName,
      parametersFile: flags.parametersFile,
      dockerfiles: flags.dockerfile,
      images: flags.image,
      app: flags.app,
      context: flags.context,
      allowAppCredentials: flags.allowAppCredentials,
      failOn: flags.failOn,
      ignore: flags.ignore,
    }),
  };
}

export function toDiffRequest(
  args: readonly string[],
  flags: DiffFlags,
): Omit<DiffRequest, keyof Progress> {
  return {
    ...toValidateRequest(args, flags, 'diff'),
    importExistingResources: flags.importExistingResources === true,
    ...omitUndefined({ tags: flags.tags, resourcesToImport: flags.resourcesToImport }),
    ...omitUndefined({ environment: flags.environment, config: flags.config }),
  };
}

/** Returns undefined unless the command executes a stored change set. */
export function toExecuteRequest(
  args: readonly string[],
  flags: DeployFlags,
): Omit<ExecuteRequest, keyof Progress> | undefined {
  const { changeSet, stackName, execute, app } = flags;
  if (changeSet === undefined || execute === false) return undefined;
  if (args.length > 0 || (app ?? flags.context ?? flags.all) !== undefined) {
    throw new UserError(
      'InvalidOption',
      '--change-set executes a stored change set and does not take a target',
      {
        hint: 'Omit the target, or add --no-execute to create a change set with this name.',
      },
    );
  }
  if ((flags.environment ?? flags.config ?? flags.apply) !== undefined) {
    const message = 'Cannot use --change-set with --environment, --config or --apply';
    throw new UserError('InvalidOption', message, {
      hint: 'A change set keeps the template and the values with which it was created. Remove the option.',
    });
  }
  if (flags.fromAws) {
    throw new UserError('InvalidOption', 'Cannot use --change-set with --from-aws', {
      hint: 'Change sets are not read from AWS. Specify the template instead.',
    });
  }
  if (flags.ephemeral || flags.watch || flags.base !== undefined) {
    throw new UserError(
      'InvalidOption',
      'Cannot use --change-set with --ephemeral, --base or --watch',
      {
        hint: 'A throwaway account has no stored change sets. Remove one of the options.',
      },
    );
  }
  if (
    (flags.kubeContext ?? flags.namespace ?? flags.registry ?? flags.allowPrivileged) !== undefined
  ) {
    throw new UserError('InvalidOption', 'Cannot use Kubernetes options with --change-set', {
      hint: 'A change set keeps the options with which it was created. Remove them.',
    });
  }
  if (stackName === undefined) {
    throw new UserError('InvalidOption', '--change-set requires --stack-name', {
      hint: 'Specify the stack that the change set belongs to.',
    });
  }
  return {
    ...toCommonOptions(flags),
    changeSet,
    stackName,
    predict: flags.predict,
    ...(flags.disableRollback === true && { disableRollback: true }),
    ...omitUndefined({ failOn: flags.failOn, strict: flags.strict, ignore: flags.ignore }),
    ...omitUndefined({ stabilizeTimeoutMs: flags.stabilizeTimeout, failFast: flags.failFast }),
  };
}
