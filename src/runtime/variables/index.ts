// Classifies and masks the variables of environment files.

export { classifyVariable } from './classify.ts';
export {
  createVariableMasks,
  listFileValues,
  parseFileReference,
  type Variable,
  type VariableMasks,
} from './mask.ts';
