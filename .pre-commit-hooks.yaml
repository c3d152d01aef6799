- id: overcast-cfn
  name: overcast-cfn
  description: Check that the container services of the project stabilize
  entry: overcast-cfn check --progress none
  language: node
  # One run finds all stacks, whichever file changed.
  pass_filenames: false
  # Templates have many extensions, and scripts, Dockerfiles and CDK apps can read any file.
  exclude: \.(md|rst|adoc|pdf|png|jpe?g|gif|svg|webp|ico)$
