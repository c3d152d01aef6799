"""Gives MiniStack the user pools of the stacks, and keeps each one in its own volume."""

import json
import os
from pathlib import Path

from botocore.session import get_session
from ministack.core.responses import set_request_region
from ministack.services import cognito

ROOT = Path("/overcast-cfn/pools")
MODEL = get_session().get_service_model("cognito-idp")
# What users and applications have added to a pool.
CONTENTS = ["CreationDate", "_users", "_groups", "_clients", "_resource_servers", "_declared", "_retired"]
# The defaults of AWS, where those of MiniStack differ. Source: the API model.
AUTH_FLOWS = ["ALLOW_REFRESH_TOKEN_AUTH", "ALLOW_USER_SRP_AUTH", "ALLOW_CUSTOM_AUTH"]
PASSWORD_RULES = {f"Require{kind}": False for kind in ["Uppercase", "Lowercase", "Numbers", "Symbols"]}

saved = {}


class Refusal(Exception):
    """Its text is safe to show."""


def call(operation, handler, request):
    members = MODEL.operation_model(operation).input_shape.members
    status, _, body = handler({name: value for name, value in request.items() if name in members})
    if status != 200:
        raise Refusal(f"{operation} returned {json.loads(body).get('__type')}")


def call_with(generated, *arguments):
    """MiniStack has no option for the IDs and secrets that it generates."""
    originals = {name: getattr(cognito, name) for name in generated}
    try:
        for name, value in generated.items():
            setattr(cognito, name, lambda value=value: value)
        call(*arguments)
    finally:
        vars(cognito).update(originals)


def list_pools():
    return dict(cognito._all_pools())


def select_pool(pool_id):
    set_request_region(pool_id.split("_")[0])


def load(pool_id):
    """Returns what the volume has. It can come from a pool with another ID."""
    cognito._POOL_KEYS_DIR = str(ROOT / pool_id)
    cognito.well_known_jwks(pool_id)
    path = ROOT / pool_id / "pool.json"
    if not path.exists():
        return {}
    try:
        data = json.loads(path.read_text())
        cognito._refresh_tokens.update(data["refreshTokens"] if data["pool"]["Id"] == pool_id else {})
        cognito._revoked_tokens.update(data["revokedTokens"])
        return data["pool"]
    except (ValueError, KeyError, TypeError) as error:
        raise Refusal(f"pool.json in the volume of {pool_id} is damaged, and was left unchanged") from error


def save():
    """Runs before each answer, so that a user who has been created survives a crash."""
    for pool_id, pool in list_pools().items():
        tokens = {key: one for key, one in cognito._refresh_tokens.items() if one["pool_id"] == pool_id}
        text = json.dumps({"pool": pool, "refreshTokens": tokens, "revokedTokens": sorted(cognito._revoked_tokens)})
        if saved.get(pool_id) == text:
            continue
        with open(ROOT / pool_id / "pool.part", "w") as file:
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
        os.replace(file.name, ROOT / pool_id / "pool.json")
        saved[pool_id] = text


def apply(wanted):
    """Leaves the pool as it was if MiniStack refuses a part."""
    pool_id = wanted["id"]
    select_pool(pool_id)
    running = cognito._user_pools.get(pool_id)
    previous = json.loads(json.dumps(running)) if running else load(pool_id)
    try:
        pool = create_pool(pool_id, wanted["pool"])
        pool.update({name: previous[name] for name in CONTENTS if name in previous})
        new_groups = apply_parts(pool, wanted)
        add_test_user(pool, wanted["login"], [one["GroupName"] for one in wanted["groups"]], new_groups)
    except Exception:
        cognito._user_pools.pop(pool_id, None)
        if running:
            cognito._user_pools[pool_id] = running
        raise


def create_pool(pool_id, properties):
    policies = dict(properties.pop("Policies", {}))
    if "PasswordPolicy" in policies:
        policies["PasswordPolicy"] = {**PASSWORD_RULES, **policies["PasswordPolicy"]}
    request = {**properties, "PoolName": properties.get("UserPoolName", pool_id), **({"Policies": policies} if policies else {})}
    call_with({"_pool_id": pool_id}, "CreateUserPool", cognito._create_user_pool, request)
    is_sensitive = properties.get("UsernameConfiguration", {}).get("CaseSensitive")
    cognito._user_pools[pool_id]["_ignores_case"] = str(is_sensitive).lower() == "false"
    return cognito._user_pools[pool_id]


def apply_parts(pool, wanted):
    """Returns the names of the new groups. A group that stays keeps its members."""
    declared = pool.get("_declared", {})
    groups = {one["GroupName"]: one for one in wanted["groups"]}
    for name in set(declared.get("groups", [])) & set(pool["_groups"]) - set(groups):
        call("DeleteGroup", cognito._delete_group, {"UserPoolId": pool["Id"], "GroupName": name})
    new_groups = [name for name in groups if name not in pool["_groups"]]
    for name, group in groups.items():
        members = pool["_groups"].pop(name, {}).get("_members", [])
        call("CreateGroup", cognito._create_group, {**group, "RoleArn": ""})
        pool["_groups"][name]["_members"] = members
    for name in [*declared.get("servers", []), *(one["Identifier"] for one in wanted["servers"])]:
        pool["_resource_servers"].pop(name, None)
    for server in wanted["servers"]:
        call("CreateResourceServer", cognito._create_resource_server, server)
    for client_id in declared.get("clients", []):
        pool["_clients"].pop(client_id, None)
    for client in wanted["clients"]:
        generated = {"_client_id": client["ClientId"], "_client_secret": client["ClientSecret"]}
        request = {**client, "ExplicitAuthFlows": client.get("ExplicitAuthFlows") or AUTH_FLOWS}
        call_with(generated, "CreateUserPoolClient", cognito._create_user_pool_client, request)
    clients = [one["ClientId"] for one in wanted["clients"]]
    pool["_retired"] = sorted({*pool.get("_retired", []), *declared.get("clients", [])} - set(clients))
    pool["_declared"] = {
        "groups": list(groups),
        "servers": [one["Identifier"] for one in wanted["servers"]],
        "clients": clients,
        "hosts": wanted["hosts"],
    }
    return new_groups


def add_test_user(pool, login, groups, new_groups):
    """The printed login works after each deployment, whatever has happened to its user."""
    user = {"UserPoolId": pool["Id"], "Username": login["username"]}
    is_new = cognito._resolve_user(pool, login["username"])[0] is None
    if is_new:
        attributes = [{"Name": name, "Value": value} for name, value in login["attributes"].items()]
        request = {**user, "TemporaryPassword": login["password"], "MessageAction": "SUPPRESS", "UserAttributes": attributes}
        call("AdminCreateUser", cognito._admin_create_user, request)
    call("AdminSetUserPassword", cognito._admin_set_user_password, {**user, "Password": login["password"], "Permanent": True})
    call("AdminEnableUser", cognito._admin_enable_user, user)
    for name in groups if is_new else new_groups:
        call("AdminAddUserToGroup", cognito._admin_add_user_to_group, {**user, "GroupName": name})
