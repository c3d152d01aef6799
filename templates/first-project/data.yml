# The database of docs/guides/first-project.md, in a VPC that exists already.
Parameters:
  Subnets: { Type: "List<AWS::EC2::Subnet::Id>" }
  SecurityGroup: { Type: "AWS::EC2::SecurityGroup::Id" }

Resources:
  SubnetGroup:
    Type: AWS::RDS::DBSubnetGroup
    Properties: { DBSubnetGroupDescription: Notes, SubnetIds: !Ref Subnets }
  Database:
    Type: AWS::RDS::DBInstance
    Properties:
      Engine: postgres
      EngineVersion: "16"
      DBInstanceClass: db.t4g.micro
      AllocatedStorage: "20"
      DBName: notes
      MasterUsername: notes
      ManageMasterUserPassword: true
      DBSubnetGroupName: !Ref SubnetGroup
      VPCSecurityGroups: [!Ref SecurityGroup]
