# A container that migrates a database and ends, beside the one that serves. It is essential, as containers
# are unless they say otherwise: its end is that of the task, again and again.
# Ends in ROLLBACK_COMPLETE, verdict would-hang, with ESSENTIAL-ENDED and its fix.
#
#   overcast-cfn deploy templates/migration.yml --scenario templates/migration.scenario.yml
AWSTemplateFormatVersion: "2010-09-09"
Resources:
  Cluster:
    Type: AWS::ECS::Cluster
  TaskDefinition:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: "256"
      Memory: "512"
      ContainerDefinitions:
        - Name: migrate # before anything else
          Image: registry.example.com/shop/migrate:1
        - Name: web
          Image: registry.example.com/shop/web:1
  Service:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Cluster
      ServiceName: web
      TaskDefinition: !Ref TaskDefinition
      LaunchType: FARGATE
      NetworkConfiguration:
        AwsvpcConfiguration:
          AssignPublicIp: ENABLED
          Subnets: [subnet-0aa1]
