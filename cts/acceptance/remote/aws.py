# SPDX-License-Identifier: GPL-2.0-or-later
"""Calls AWS from a node, with the role of its instance."""

import hashlib
import hmac
import http.client
import json
import os
import re
import ssl
import time
import urllib.error
import urllib.parse
import urllib.request
import xml.etree.ElementTree as ET
from typing import Any, Dict, Optional, Tuple

from acceptance.remote.commands import Failed, pacemaker_environment

TIMEOUT_S = 5
_PAUSES_S = (0.5, 1, 2, 4)
_METADATA_URL = "http://169.254.169.254"

# The parameters of the resource that say how to reach AWS.
_parameters: Dict[str, str] = {}


def configure(parameters: Dict[str, str]) -> None:
    """Reach AWS like a resource with these parameters."""
    _parameters.update(parameters)


def _setting(parameter: str, *variables: str) -> str:
    environment = dict(pacemaker_environment(), **os.environ)
    values = [_parameters.get(parameter), *map(environment.get, variables)]
    return next(filter(None, values), "")


def proxy() -> str:
    return _setting("proxy", "https_proxy", "HTTPS_PROXY")


def _send(request: urllib.request.Request, proxy_url: str = "") -> Tuple[int, str]:
    context = ssl.create_default_context(cafile=_setting("ca_file", "AWS_CA_BUNDLE") or None)
    opener = urllib.request.build_opener(
        urllib.request.ProxyHandler({"https": proxy_url} if proxy_url else {}),
        urllib.request.HTTPSHandler(context=context),
    )
    try:
        with opener.open(request, timeout=TIMEOUT_S) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode(errors="replace")
    except (OSError, http.client.HTTPException) as error:
        raise Failed(f"{request.host} does not answer: {error}") from error


def metadata(path: str) -> str:
    """Return a document of the instance metadata service."""
    base = _setting("metadata_url", "AWS_EC2_METADATA_SERVICE_ENDPOINT") or _METADATA_URL
    base = base.rstrip("/") + "/latest/"
    lifetime = {"X-aws-ec2-metadata-token-ttl-seconds": "60"}
    code, text = _send(urllib.request.Request(base + "api/token", headers=lifetime, method="PUT"))
    if code == 200:
        token = {"X-aws-ec2-metadata-token": text}
        code, text = _send(urllib.request.Request(base + path, headers=token))
    if code != 200:
        raise Failed(f"the metadata service answers {path} with HTTP {code}")
    return text


def identity() -> Dict[str, str]:
    """Return instanceId, instanceType, region, availabilityZone, accountId and more."""
    return json.loads(metadata("dynamic/instance-identity/document"))


def role_name() -> str:
    return metadata("meta-data/iam/security-credentials/").split()[0]


_credentials: Dict[str, Any] = {"read": None}


def _current_credentials() -> Dict[str, str]:
    # EC2 renews credentials at least five minutes before they expire.
    if _credentials["read"] is None or time.monotonic() - _credentials["read"] > 120:
        document = metadata("meta-data/iam/security-credentials/" + role_name())
        _credentials.update(json.loads(document), read=time.monotonic())
    return _credentials


def sign(
    request: urllib.request.Request, body: bytes, scope: str, now: str, keys: Dict[str, str]
) -> None:
    """Add a signature of version 4 to a request without a query. `scope` is REGION/SERVICE."""
    request.add_header("Host", request.host)
    request.add_header("X-Amz-Date", now)
    request.add_header("X-Amz-Security-Token", keys["Token"])
    headers = sorted((name.lower(), value) for name, value in request.header_items())
    names = ";".join(name for name, _value in headers)
    canonical = [request.get_method(), urllib.parse.quote(request.selector), ""]
    canonical += [f"{name}:{value}" for name, value in headers]
    canonical += ["", names, hashlib.sha256(body).hexdigest()]
    scope = f"{now[:8]}/{scope}/aws4_request"
    digest = hashlib.sha256("\n".join(canonical).encode()).hexdigest()
    key = ("AWS4" + keys["SecretAccessKey"]).encode()
    for part in [*scope.split("/"), f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{digest}"]:
        key = hmac.new(key, part.encode(), hashlib.sha256).digest()
    credential = f"Credential={keys['AccessKeyId']}/{scope}"
    signature = f"SignedHeaders={names}, Signature={key.hex()}"
    request.add_header("Authorization", f"AWS4-HMAC-SHA256 {credential}, {signature}")


def endpoint(service: str, region: str) -> str:
    suffix = "amazonaws.com.cn" if region.startswith("cn-") else "amazonaws.com"
    url = _setting("endpoint_url", f"AWS_ENDPOINT_URL_{service.upper()}", "AWS_ENDPOINT_URL")
    url = url or "https://{service}.{region}." + suffix
    return url.replace("{service}", service).replace("{region}", region).rstrip("/")


def _call(service: str, region: str, action: str, kind: str, text: str) -> Tuple[int, str]:
    """`action` is METHOD PATH, `kind` the content type."""
    method, path = action.split()
    body = text.encode()
    url = endpoint(service, region) + path
    request = urllib.request.Request(url, body or None, {"Content-Type": kind}, method=method)
    now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    sign(request, body, f"{region}/{service}", now, _current_credentials())
    return _send(request, proxy())


def ec2(region: str, action: str, parameters: Dict[str, str]) -> Tuple[str, str]:
    """Return EC2's error code, which is empty after a success, and its XML without namespaces."""
    form = urllib.parse.urlencode(dict(parameters, Action=action, Version="2016-11-15"))
    # EC2 reports throttling with status 503. All calls of the test may be repeated.
    for pause_s in (*_PAUSES_S, 0):
        code, text = _call("ec2", region, "POST /", "application/x-www-form-urlencoded", form)
        if code < 500:
            break
        time.sleep(pause_s)
    error = re.search("<Code>(.*?)</Code>", text)
    if code == 200:
        return "", re.sub(r' xmlns="[^"]*"', "", text)
    return error.group(1) if error else f"HTTP {code}", text


def require_ec2(region: str, action: str, parameters: Dict[str, str]) -> str:
    """Return the XML of a call that must succeed."""
    error, text = ec2(region, action, parameters)
    if error:
        raise Failed(f"ec2:{action}: {error}")
    return text


def instance_state(region: str, instance: str) -> str:
    text = require_ec2(region, "DescribeInstances", {"InstanceId.1": instance})
    return ET.fromstring(text).findtext(".//instanceState/name", "")


def fis(region: str, action: str, document: Optional[Dict[str, Any]] = None) -> Dict[str, Any]:
    """Call the Fault Injection Service. `action` is METHOD PATH."""
    body = json.dumps(document) if document else ""
    code, text = _call("fis", region, action, "application/json", body)
    if code != 200:
        raise Failed(f"FIS answers {action} with HTTP {code}: {text}")
    return json.loads(text)
