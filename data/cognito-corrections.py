"""Corrects MiniStack where its answers differ from Cognito's, and names the calls that it lacks.

Sources: the Cognito API reference, and the developer guide's pages on confirming accounts, on case
sensitivity, on groups, and on the token and revocation endpoints.
"""

import functools
import json
import re
import time
from collections.abc import Callable
from typing import Any
from urllib.parse import parse_qsl

from ministack.core.responses import error_response_json, json_response
from ministack.services import cognito
from pools import MODEL

Document = dict[str, Any]
Response = tuple[int, dict[str, str], bytes | str]
Handler = Callable[[Document], Response]

CODE = "123456"
# MiniStack's code for a new password, which version 0.10.0 required.
RESET_CODE = "654321"
# Cognito prefers the first.
MEDIA = {"phone_number": "SMS", "email": "EMAIL"}
PASSWORD_FLOWS = {"PASSWORD": "USER_PASSWORD_AUTH", "PASSWORD_SRP": "USER_SRP_AUTH"}
UNSUPPORTED = re.compile(r"(?:Unknown Cognito IDP action|Unsupported (?:AuthFlow|challenge)): (\w+)")
# Only the names of the API are recorded, because a request can have any text in their place.
KNOWN_NAMES = {*MODEL.operation_names, *MODEL.shape_for("AuthFlowType").enum, *MODEL.shape_for("ChallengeNameType").enum}

# The time of the latest call, by name.
missing: dict[str, float] = {}

cognito._UNSIGNED_IDP_ACTIONS.update(name for name in MODEL.operation_names if MODEL.operation_model(name).auth_type == "none")


def replace(*names: str) -> Callable[[Callable[..., Any]], None]:
    """The replacement gets MiniStack's function as its first argument."""
    return lambda function: vars(cognito).update({name: functools.partial(function, getattr(cognito, name)) for name in names})


def refuse(kind: str, message: str) -> Response:
    response: Response = error_response_json(kind, message, 400)
    return response


def respond(document: Document) -> Response:
    response: Response = json_response(document)
    return response


def report_missing(name: str) -> str:
    missing[name] = time.monotonic()
    return f"{name} does not run in the local user pool of overcast-cfn."


def list_missing() -> Response:
    return respond({name: (time.monotonic() - called) * 1000 for name, called in missing.items()})


def read_attributes(user: Document) -> dict[str, str]:
    return dict(cognito._attr_list_to_dict(user["Attributes"]))


def mark_verified(user: Document, name: str, value: str = "true") -> None:
    user["Attributes"] = cognito._dict_to_attr_list({**read_attributes(user), f"{name}_verified": value})


def describe_delivery(user: Document, name: str) -> Document:
    return {"AttributeName": name, "DeliveryMedium": MEDIA[name], "Destination": cognito._masked_destination(read_attributes(user)[name])}


def find_pool(data: Document) -> Any:
    return cognito._get_pool_unscoped(data.get("UserPoolId", "")) or cognito._find_pool_by_client_id(data.get("ClientId", ""))[1]


@replace("_resolve_user")
def resolve_user(resolve: Callable[..., Any], pool: Document, username: str | None) -> Any:
    """The exact name comes first, because version 0.10.0 saved names that differ only in case."""
    exact = resolve(pool, username)
    if exact[0] or not pool.get("_ignores_case"):
        return exact
    names = [name for user in pool["_users"].values() for name in [user["Username"], *read_attributes(user).values()]]
    similar = (resolve(pool, name) for name in names if str(name).lower() == str(username).lower())
    return next((one for one in similar if one[0]), exact)


@replace("_sign_up", "_admin_create_user")
def create_user(create: Handler, data: Document) -> Response:
    pool, name = find_pool(data), data.get("Username")
    taken = [one for one in pool["_users"] if one.lower() == str(name).lower()] if pool and pool.get("_ignores_case") else []
    users = pool["_users"] if pool else {}
    earlier = set(users)
    response = create({**data, "Username": taken[0]} if taken and name not in taken else data)
    # An address without this mark counts as verified, as it did for the users of version 0.10.0.
    for user in [users[key] for key in set(users) - earlier]:
        for medium in [one for one in MEDIA if one in read_attributes(user)]:
            mark_verified(user, medium, read_attributes(user).get(f"{medium}_verified", "false"))
    return response


@replace("_confirm_sign_up")
def confirm_sign_up(confirm: Handler, data: Document) -> Response:
    response = confirm(data)
    if response[0] == 200:
        pool = find_pool(data)
        user = cognito._resolve_user(pool, data["Username"])[0]
        for name in [one for one in MEDIA if one in pool["AutoVerifiedAttributes"] and one in read_attributes(user)][:1]:
            mark_verified(user, name)
    return response


def find_user(data: Document) -> Any:
    """Returns the user of a request, or None, and its pool."""
    if "AccessToken" in data:
        return cognito._user_pool_for_access_token(data["AccessToken"])
    pool = find_pool(data)
    return pool and cognito._resolve_user(pool, data.get("Username"))[0], pool


@replace("_update_user_attributes", "_admin_update_user_attributes")
def update_attributes(update: Handler, data: Document) -> Response:
    user, pool = find_user(data)
    if not user:
        return update(data)
    given = cognito._attr_list_to_dict(data.get("UserAttributes", []))
    changed = [name for name in MEDIA if given.get(name) and given[name] != read_attributes(user).get(name)]
    for name in changed:
        if name in (pool.get("UsernameAttributes") or []) and cognito._resolve_user(pool, given[name])[0] not in [None, user]:
            return refuse("AliasExistsException", f"An account with the given {name} already exists.")
    response = update(data)
    if response[0] != 200:
        return response
    is_admin = "AccessToken" not in data
    for name in changed:
        mark_verified(user, name, given.get(f"{name}_verified", "false") if is_admin else "false")
    deliveries = [describe_delivery(user, name) for name in changed if name in pool["AutoVerifiedAttributes"]]
    return response if is_admin else respond({"CodeDeliveryDetailsList": deliveries})


@replace("_forgot_password")
def send_reset_code(send: Handler, data: Document) -> Response:
    user, pool = find_user(data)
    attributes = read_attributes(user) if user else {}
    is_reachable = any(name in attributes and attributes.get(f"{name}_verified", "true").lower() == "true" for name in MEDIA)
    if not user or is_reachable:
        return send(data)
    if cognito._hides_user_existence(pool, data.get("ClientId")):
        response: Response = cognito._code_delivery_response(cognito._masked_destination(data["Username"]))
        return response
    return refuse("InvalidParameterException", "Cannot reset password for the user as there is no registered/verified email or phone_number")


@replace("_code_error")
def check_code(check: Callable[..., Any], expected: str | None, given: str | None) -> Any:
    return check(expected, RESET_CODE if (expected, given) == (RESET_CODE, CODE) else given)


@replace("_fake_token")
def issue_token(issue: Callable[..., str], subject: str, pool_id: str, *rest: Any, **options: Any) -> str:
    """The token endpoint omits the groups when it refreshes tokens."""
    pool = cognito._get_pool_unscoped(pool_id)
    user = cognito._resolve_user(pool, subject)[0] if pool else None
    return issue(subject, pool_id, *rest, **{"groups": user and user.get("_groups"), **options})


@replace("_initiate_auth")
def initiate_auth(initiate: Handler, data: Document) -> Response:
    client = cognito._find_pool_by_client_id(data.get("ClientId", ""))[2]
    if data.get("AuthFlow") != "USER_AUTH" or not client:
        return initiate(data)
    if "ALLOW_USER_AUTH" not in client["ExplicitAuthFlows"]:
        return refuse("InvalidParameterException", "USER_AUTH flow not enabled for this client")
    preferred = data.get("AuthParameters", {}).get("PREFERRED_CHALLENGE")
    request = {**data, "AuthFlow": PASSWORD_FLOWS.get(preferred, "USER_AUTH")}
    return cognito._validate_client_secret_hash("InitiateAuth", request) or initiate(request)


@replace("_get_tokens_from_refresh_token")
def refresh_tokens(refresh: Handler, data: Document) -> Response:
    client = cognito._find_pool_by_client_id(data.get("ClientId", ""))[2] or {}
    if client.get("ClientSecret") and client["ClientSecret"] != data.get("ClientSecret"):
        return refuse("NotAuthorizedException", f"Unable to verify the secret of client {data['ClientId']}")
    return refresh(data)


def refuse_refresh(headers: dict[str, str], form: dict[str, str]) -> Response | None:
    """MiniStack refreshes a token of the hosted page for any client, and without its secret."""
    grant = cognito._refresh_tokens.get(form.get("refresh_token", ""))
    if form.get("grant_type") != "refresh_token" or not grant:
        return None
    client_id, secret = cognito._authenticate_client(headers, form)
    client = cognito._find_pool_by_client_id(client_id)[2]
    if not client or (client.get("ClientSecret") and client["ClientSecret"] != secret):
        error = "invalid_client"
    elif client_id != grant["client_id"]:
        error = "invalid_grant"
    else:
        return None
    return 400, {"Content-Type": "application/json"}, json.dumps({"error": error})


def change_attributes(action: str, data: Document) -> Response:
    if action.startswith("Admin"):
        user, error = cognito._resolve_user(find_pool(data) or {"_users": {}}, data.get("Username"))
    else:
        user = cognito._user_pool_for_access_token(data.get("AccessToken", ""))[0]
        error = refuse("NotAuthorizedException", "Invalid Access Token")
    if not user:
        response: Response = error
        return response
    name, deleted = data.get("AttributeName", ""), data.get("UserAttributeNames", [])
    if "Delete" in action and "sub" not in deleted:
        user["Attributes"] = [one for one in user["Attributes"] if one["Name"].removesuffix("_verified") not in deleted]
        return respond({})
    if name not in MEDIA or name not in read_attributes(user):
        return refuse("InvalidParameterException", "The operation does not apply to this attribute.")
    if action == "GetUserAttributeVerificationCode":
        return respond({"CodeDeliveryDetails": describe_delivery(user, name)})
    if data.get("Code") != CODE:
        return refuse("CodeMismatchException", "Invalid verification code provided, please try again.")
    mark_verified(user, name)
    return respond({})


async def handle_call(action: str, data: Document, headers: dict[str, str], body: bytes) -> Response:
    response: Response
    if action in ["AdminDeleteUserAttributes", "DeleteUserAttributes", "GetUserAttributeVerificationCode", "VerifyUserAttribute"]:
        response = cognito._run_idp_handler(functools.partial(change_attributes, action), action, data)
    else:
        response = await cognito.handle_request("POST", "/", headers, body, {})
    match = UNSUPPORTED.fullmatch(json.loads(response[2]).get("message", "")) if response[0] == 400 else None
    return refuse("UnsupportedOperationException", report_missing(match[1])) if match and match[1] in KNOWN_NAMES else response


def revoke_token(headers: dict[str, str], body: bytes) -> Response:
    form = dict(parse_qsl(body.decode("latin-1")))
    client_id, secret = cognito._authenticate_client(headers, form)
    client = cognito._find_pool_by_client_id(client_id)[2]
    claims = cognito._token_claims(form.get("token", ""))
    if not client or (client.get("ClientSecret") or "") != secret or claims.get("client_id", client_id) != client_id:
        status, error = 401, "invalid_client"
    elif "token" not in form:
        status, error = 400, "invalid_request"
    elif claims.get("token_use", "refresh") != "refresh":
        status, error = 400, "unsupported_token_type"
    else:
        cognito._revoke_token({"Token": form["token"]})
        return 200, {}, ""
    return status, {"Content-Type": "application/json"}, json.dumps({"error": error})
