/** Finds what a repository deploys. */

import { loadInstructionParser } from '../images/index.ts';

export type {
  AgreementCheck,
  ContainerTerms,
  Disagreement,
  SourceVersions,
  Term,
} from './agreements/model.ts';
export {
  type AppHints,
  createAppHints,
  isSelectorName,
  readAppSource,
  type Suggestion,
} from './app-hints.ts';
export { formatAppSettings } from './app-settings.ts';
export { applyProjectConfig } from './apply-config.ts';
export { type Ancestors, createAncestors, NO_ANCESTORS } from './base-ancestors.ts';
export type { BaseGap } from './base-gap.ts';
export { type BaseInstallation, installBase } from './base-installation.ts';
export { type BaseProject, loadBaseProject } from './base-project.ts';
export { listChangedFiles } from './changed-files.ts';
export {
  type ChangedInput,
  isDocument,
  listChangedInputs,
  mayBeAppInput,
  mayBeInput,
} from './changed-inputs.ts';
export { findMapCommand, listProjectCommands } from './commands/index.ts';
export { readBuildSpec } from './commands/read-build.ts';
export {
  findConfigFile,
  findDefaultName,
  findOnlyEnvironment,
  type ProjectConfig,
  readProjectConfig,
} from './config.ts';
export { listsStacks, readTemplate } from './config-stacks.ts';
export { type CommandFault, findCommandFaults } from './deploy/command-faults.ts';
export { findLostTemplates } from './deploy/lost-templates.ts';
export { findTimelyPush, listSecretSteps } from './deploy/stated-steps.ts';
export { discoverInSteps, discoverProject } from './discover.ts';
export { addEarlierLinks } from './earlier-links.ts';
export { selectBaseStage, selectStages } from './environments/select-stages.ts';
export { findSurvey } from './environments/survey.ts';
export { checkEnvironment } from './environments.ts';
export { isTracked, listProjectFiles, nameTemplate } from './files.ts';
export {
  isModified,
  listAncestors,
  readHistory,
} from './git-ancestors.ts';
export { findRepository, listTrackedPaths } from './git-index.ts';
export { isCheckedOutWithLf } from './git-line-endings.ts';
export { toEarlierPath } from './git-moves.ts';
export {
  countCommitsBehind,
  formatDownloadCommand,
  type Revision,
  resolveRevision,
} from './git-revision.ts';
export { findAssetSource } from './images/asset-source.ts';
export type { BuildChange, ChangedFile, ImageBuild } from './images/build-changes.ts';
export { findBuildFaults, type StatedBuild } from './images/build-faults.ts';
export { mayProvideImage, mayProvidePath } from './images/build-inputs.ts';
export { listStackContainers } from './images/containers.ts';
export { listImageParameters } from './images/image-parameters.ts';
export { isSidecarName } from './images/names.ts';
export { hasRepository, matchImageNames, mayReplaceOthers } from './images/option-names.ts';
export { findImagePusher } from './images/pushes.ts';
export { listStandInImages } from './images/stand-ins.ts';
export { listFrameValues, toTextOptions } from './images/template-text.ts';
export { describeDockerfileBuild, findImages, listDeployableDockerfiles } from './images.ts';
export type { InstallJob, PackageInstaller } from './locks/own-packages.ts';
export type * from './model.ts';
export {
  findBaseApp,
  findRenamedEnvironment,
  findSuccessors,
  type ProjectVersion,
  pairStacks,
} from './pair-projects.ts';
export {
  findEnvironmentName,
  isSameName,
  keepBest,
  namesEnvironment,
  splitWords,
} from './path-words.ts';
export { findProjectDirectory } from './project-directory.ts';
export { getProjectSources } from './project-sources.ts';
export { mapReportedNames } from './reported-stacks.ts';
export { findReadableSecretPrefix, listSecretParameters } from './secret-parameters.ts';
export { listSourcedValues } from './sourced-values.ts';
export {
  listTaskDefinitionUses,
  readTaskDefinition,
  type TaskDefinitionUse,
} from './task-definitions/index.ts';
export {
  isForOtherEnvironment,
  listTemplateUses,
  type TemplateUse,
} from './template-uses.ts';
export { listUnreadFiles, rejectMalformed } from './unread.ts';
export { copyWorkTree } from './work-tree-revision.ts';
export { writeProjectConfig } from './write-config.ts';

/** Loads the comparison of tasks with their source, which needs a base. */
export async function loadAgreements() {
  const { editsSource, findDisagreements, listLostTerms } = await import('./agreements/compare.ts');
  const { findHealthRoute } = await import('./agreements/health-routes.ts');
  return { editsSource, findDisagreements, findHealthRoute, listLostTerms };
}

/** Loads the comparison of two versions of a Docker build. */
export async function loadBuildComparison() {
  const { compareBuilds, listChangedSources } = await import('./images/build-changes.ts');
  const parse = await loadInstructionParser();
  return { compareBuilds: compareBuilds.bind(undefined, parse), listChangedSources };
}
export { EXAMPLE_FILE } from './app-hints.ts';
export { listIncludeGaps } from './base-included-files.ts';
export { findCommandWithout, findEarlierCommand, isListedBefore } from './deploy/stated-order.ts';
export { findMentionedOrder, findPossibleDeployer } from './deploy/template-mentions.ts';
export { findUpdatingScript, isComputedByDeployment } from './deploy-commands.ts';
export { doubtBorrowedEnvironment, omitEnvironment } from './environments/borrowed.ts';
export { listPushedBuilds, selectImageBuilds } from './images/build-architectures.ts';
export { isCopied, listCopies, locateInImage } from './images/context-sources.ts';
export { copiesFromAbove } from './images/dockerfiles.ts';
export { type FoundImages, findTaggedBuild } from './images.ts';
export { importsExistingResources } from './imports-existing.ts';
export { isAttachingType } from './links/attachments.ts';
export { mayShareExports } from './links/dependencies.ts';
export { isStated } from './links/precedence.ts';
export type { ProjectFiles, ProjectImage, ProjectStack } from './model.ts';
export { mapNestedTree } from './nested-tree.ts';
export { findOtherImporters } from './other-importers.ts';
export { readSmallFile } from './read-file.ts';
export { isMigration, type MigrationHint, readSetupHints, type SetupHints } from './setup-hints.ts';
export { listNewlyMalformed } from './unread.ts';
export { listUnreadEdits } from './unread-edits.ts';
export type { CopiedPackages } from './work-tree-copy.ts';
export { formatProjectConfig, locateConfig } from './write-config.ts';
