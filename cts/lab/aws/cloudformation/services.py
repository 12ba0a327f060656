# SPDX-License-Identifier: GPL-2.0-or-later
"""The calls with which the machines of a stack set themselves up: they read the package from S3 and
a secret from Secrets Manager, and send signals to S3.
"""

import hashlib
import json
from collections.abc import Callable

from botocore.exceptions import ClientError

from lab.aws.cloud import partition_of
from lab.aws.cloudformation.resources import Account, signal_host
from lab.aws.errors import AwsError
from lab.aws.httpd import Reply, Request

BUCKET = "lab-packages"
PACKAGE = f"{BUCKET}/ocf-aws.deb"
NAMES = ("s3", "secretsmanager")
_SIGNAL_FIELDS = {"Status", "UniqueId", "Reason", "Data"}
# Raises AwsError unless the request is signed by somebody who may use this resource.
Authorize = Callable[[str], None]


def hosts(region: str) -> dict[str, list[str]]:
    """Return the host names of each service."""
    return {
        "s3": [f"{BUCKET}.s3.{region}.amazonaws.com", signal_host(region)],
        "secretsmanager": [f"secretsmanager.{region}.amazonaws.com"],
    }


def action_of(service: str, request: Request) -> str:
    """Return the action of a request, as IAM calls it."""
    if service == "s3":
        return {"GET": "GetObject", "HEAD": "GetObject", "PUT": "PutObject"}.get(request.method, "")
    return (request.header("X-Amz-Target") or "").rpartition(".")[2]


class Services:
    """S3 with one package, and Secrets Manager."""

    def __init__(self, account: Account, package: bytes) -> None:
        self._account = account
        self._package = package

    def serve(self, action: str, request: Request, authorize: Authorize) -> Reply:
        """Answer a request. Raises AwsError."""
        if action == "PutObject":
            return self._signal(request)
        if action == "GetObject":
            return self._object(request, authorize)
        if action == "GetSecretValue":
            return self._secret(request, authorize)
        raise AwsError("NotImplemented", f"The lab does not implement the action {action!r}", 501)

    def _object(self, request: Request, authorize: Authorize) -> Reply:
        name = f"{BUCKET}{request.path}"
        authorize(f"arn:{partition_of(self._account.region)}:s3:::{name}")
        if name != PACKAGE:
            # S3 tells only those who may list a bucket that a key does not exist.
            raise AwsError("AccessDenied", "Access Denied", 403)
        etag = hashlib.md5(self._package, usedforsecurity=False).hexdigest()
        headers = [("ETag", f'"{etag}"'), ("Last-Modified", "Thu, 01 Jan 2026 00:00:00 GMT")]
        return Reply(200, headers, self._package)

    def _secret(self, request: Request, authorize: Authorize) -> Reply:
        name = json.loads(request.body)["SecretId"]
        authorize(name)
        manager = self._account.cloud.client("secretsmanager", self._account.region)
        try:
            secret = manager.get_secret_value(SecretId=name)
        except ClientError as error:
            raise AwsError(error.response["Error"]["Code"], str(error)) from error
        body = json.dumps({key: secret[key] for key in ("ARN", "Name", "SecretString")})
        return Reply(200, [("Content-Type", "application/x-amz-json-1.1")], body.encode())

    def _signal(self, request: Request) -> Reply:
        signals = self._account.signals.get(f"https://{request.header('Host')}{request.target}")
        # The URL of a handle is signed for an empty content type.
        if signals is None or request.header("Content-Type"):
            raise AwsError("SignatureDoesNotMatch", "The request signature does not match", 403)
        try:
            signal = json.loads(request.body)
        except ValueError as error:
            raise AwsError("InvalidRequest", f"A signal must be JSON: {error}") from error
        if signal.keys() != _SIGNAL_FIELDS:
            raise AwsError("InvalidRequest", f"A signal has {', '.join(sorted(_SIGNAL_FIELDS))}")
        with self._account.cloud.lock:
            signals[signal["UniqueId"]] = signal
        return Reply(200)
