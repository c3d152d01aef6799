- id: overcast-cfn
  name: overcast-cfn
  description: Check that the container services of the project stabilize
  entry: overcast-cfn check --progress none
  language: node
  # One run finds all stacks, whichever file changed.
  pass_filenames: false
  files: (\.(ya?ml|json|template|toml|[cm]?[jt]s|py|java|kt|cs|go)|(Docker|Container)file[^/]*)$
