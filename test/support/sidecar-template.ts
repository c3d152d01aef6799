/** A service whose `setup` container exits. The verified fix inserts `Essential: false`. */
export const SIDECAR_TEMPLATE = `Resources:
  Cluster:
    Type: AWS::ECS::Cluster
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: '512'
      ContainerDefinitions:
        - Name: app
          Image: app:1
        - Name: setup
          Image: setup:1

  Web:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Cluster
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } }
`;

export const SIDECAR_SCENARIO = "images: { 'setup:1': { exits: { after: 1s, code: 0 } } }\n";

export function addSidecarFix(template: string): string {
  return template.replace(/( +)Image: setup:1(\r?\n)/, '$&$1Essential: false$2');
}
