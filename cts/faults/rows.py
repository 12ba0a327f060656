# SPDX-License-Identifier: GPL-2.0-or-later
"""The faults of the fault matrix. Each is a row: fault rules, and their effect on an action."""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager, nullcontext
from dataclasses import dataclass, field
from typing import Any

from harness.agent_runner import RSCTMP, TIMEOUT_MS, Runner
from harness.ocf import DEGRADED, DENIED, FAILED, OK, SHORT_MS, WRONG
from lab.handle import Lab

from faults import dead_address
from faults.agents import (
    ACTIVE,
    DEEP,
    MONITOR,
    RELOAD,
    REMOTE,
    REPAIR,
    START,
    STOP,
    VALIDATE,
    Agent,
)
from faults.losses import LOSSES, NOTICED_BY_ALL, ONE_REFUSES, READ_ONLY, Loss, refuse_one_table

# A rule's service is "imds", "dns" or this one, which stands for the agent's own.
API = "api"
# The requests for a metadata session and for credentials, as in the request log.
SESSION = "PUT /latest/api/token"
CREDENTIALS = "/iam/security-credentials/ocf-aws-node"


@dataclass(frozen=True)
class Rule:
    """A fault rule of the lab, for the nodes of a step."""

    service: str
    kind: str
    count: int | None = None
    param: float | str | None = None
    # "all" calls, only "reads", or only "writes".
    of: str = "all"
    region: str | None = None


def _do_nothing(_lab: Lab, _agent: Agent, _action: str) -> None:
    """Do nothing; most rows need only their rules."""


def _no_problem(_lab: Lab, _agent: Agent, _action: str) -> str | None:
    """Return no problem: the rules of most rows last until they are removed."""


def _no_context(_lab: Lab, _agent: Agent) -> AbstractContextManager[None]:
    """Do nothing; most faults are created for each action."""
    return nullcontext()


@dataclass(frozen=True)
class Row:
    """One fault."""

    id: str
    what: str
    rules: tuple[Rule, ...] = ()
    # The fault lasts longer than the action.
    permanent: bool = False
    # Only calls to REMOTE are affected.
    remote: bool = False
    # The caches are empty, except the markers of started resources.
    cold: bool = False
    # The fault affects all metadata, and not only credentials.
    of_metadata: bool = False
    # Texts that affected actions must print: the problem and the remedy. Agent.words has the values
    # of {words}.
    says: tuple[str, ...] = ()
    # Faults and error codes that must be in the request log of an affected action that succeeds.
    traces: tuple[str, ...] = ()
    # The minimum number of calls and writes of an affected action.
    min_calls: int = 0
    min_writes: int = 0
    # No request of an affected action may reach the service.
    unreachable: bool = False
    # Actions to which the fault does not apply, with the reason.
    never: dict[str, str] = field(default_factory=dict)
    # The maximum number of equal requests in the two seconds of an action with a permanent fault.
    # The pauses between them are 0.1 s on average and double each time, and a start begins again.
    max_attempts: int = 20
    # Additional parameters of the agents.
    parameters: dict[str, str] = field(default_factory=dict)
    # One of these has a wrong value, after the resource was started with a right one.
    misconfigured: bool = False
    # The services that can have the fault.
    only: frozenset[str] = frozenset(("ec2", "route53", "elasticloadbalancing"))
    # Exit code of an affected start if the fault is permanent.
    start: int = FAILED
    # Affected actions that succeed with a warning.
    warns: frozenset[str] = frozenset()
    # Affected actions that succeed with a warning in agents with calls to other regions.
    warns_remote: frozenset[str] = frozenset()
    timeout_ms: int = TIMEOUT_MS
    # Texts that an action must write into Pacemaker's log.
    logs: dict[str, str] = field(default_factory=dict)
    # For real losses: the loss of each agent by its name, or the reason why there is none.
    losses: dict[str, Loss | str] = field(default_factory=dict)
    # A command line prefix.
    wrapper: tuple[str, ...] = ()
    # A context for all actions of the row, entered after the resource was started.
    around: Callable[[Lab, Agent], AbstractContextManager[None]] = _no_context
    # Affected actions must request from metadata what a warm cache would contain.
    uncached: bool = False
    # Returns a problem if the fault ended before an action did.
    ended_early: Callable[[Lab, Agent, str], str | None] = _no_problem
    # Called before and after the rules are added.
    before: Callable[[Lab, Agent, str], None] = _do_nothing
    after: Callable[[Lab, Agent, str], None] = _do_nothing
    # A custom runner for faults that rules cannot express. It gets the AgentTester and the
    # row, and yields the cells; required() is not used for them.
    custom_runner: Callable[[Any, Row], Iterator[Any]] | None = None


def _expire_credentials(lab: Lab, agent: Agent, action: str) -> None:
    lab.control.rotate(agent.node(action), expire_old=True)


def _move_away(lab: Lab, agent: Agent, action: str) -> None:
    """Create an old state for stale reads: for reading actions the resource was on the other
    node.
    """
    agent.place(lab, ACTIVE if action in (STOP, START) else agent.other)


def _bring_back(lab: Lab, agent: Agent, _action: str) -> None:
    agent.place(lab, ACTIVE)


def _losing(losses: dict[str, Loss | str]) -> Callable[[Lab, Agent], AbstractContextManager[None]]:
    @contextmanager
    def around(lab: Lab, agent: Agent) -> Iterator[None]:
        loss = losses[agent.name]
        assert isinstance(loss, Loss), loss  # rows without a loss for the agent are not run
        if loss.cause is None:
            agent.place(lab, agent.other)
        else:
            loss.cause(lab)
        try:
            yield
        finally:
            loss.undo(lab)

    return around


def _refuse_one_table(lab: Lab, agent: Agent, action: str) -> None:
    if action == START:
        refuse_one_table(lab, agent.node(action))


@contextmanager
def _read_only(lab: Lab, agent: Agent) -> Iterator[None]:
    runner = Runner(lab, agent.name)
    with ExitStack() as mounts:
        for where in (ACTIVE, agent.other):
            # The caches are empty and stay empty.
            runner.empty_cache(where)
            mounts.enter_context(runner.state_read_only(where))
        yield


@contextmanager
def _of_little_room(lab: Lab, agent: Agent) -> Iterator[None]:
    yield
    for where in (ACTIVE, agent.other):
        lab.exec(where, "mount", "-o", "remount,size=50%", "/run")


def _leave_no_room(lab: Lab, agent: Agent, action: str) -> None:
    """Resize /run to the space in use."""
    where = agent.node(action)
    used = lab.exec(where, "df", "--output=used", "-k", "/run").stdout.split()[1]
    lab.exec(where, "mount", "-o", f"remount,size={used}k", "/run")


def _cannot_write(why: str) -> Callable[[Lab, Agent, str], str | None]:
    """Return a check that writing to the cache directory fails for this reason."""

    def ended_early(lab: Lab, agent: Agent, action: str) -> str | None:
        one = "dd if=/dev/zero of=.written bs=1 count=1 status=none"
        script = f"cd {RSCTMP}/ocf-aws || exit; {one}; e=$?; rm -f .written; exit $e"
        done = lab.exec(agent.node(action), "sh", "-c", script, check=False)
        if done.returncode != 0 and why in done.stderr:
            return None
        return f"not {why!r}: {done.stderr!r}"

    return ended_early


def _damage(command: str) -> Callable[[Lab, Agent, str], None]:
    """Run a command on each cache file, $f. Markers are empty and not affected."""

    def before(lab: Lab, agent: Agent, action: str) -> None:
        script = f'cd {RSCTMP}/ocf-aws && for f in *; do [ -s "$f" ] && {command}; done; true'
        lab.exec(agent.node(action), "sh", "-c", script)

    return before


def _warn_before(lab: Lab, agent: Agent, action: str) -> None:
    """Let the last monitor before an action on ACTIVE report a fault that has ended since."""
    if agent.node(action) != ACTIVE:
        return
    lab.fault(agent.service, "denied", node=ACTIVE)
    runner = Runner(lab, agent.name, **agent.parameters(lab))
    done = runner.monitor(ACTIVE, depth=agent.depth)
    lab.clear_faults()
    assert done.code == DEGRADED, done


def _cold_caches_for_metadata(rule: Rule) -> dict[str, Any]:
    """With warm caches agents rarely use metadata, so rows about metadata have cold ones."""
    metadata = rule.service == "imds"
    return {"rules": (rule,), "cold": metadata, "of_metadata": metadata}


def _permanent(id_: str, what: str, rule: Rule, *says: str, **more: Any) -> Row:
    options = {"says": says, "warns": frozenset((STOP,)), "timeout_ms": SHORT_MS}
    fields: dict[str, Any] = {**_cold_caches_for_metadata(rule), **options, **more}
    return Row(id_, what, permanent=True, **fields)


def _temporary(id_: str, what: str, rule: Rule, **more: Any) -> Row:
    fields: dict[str, Any] = {**_cold_caches_for_metadata(rule), "traces": (rule.kind,), **more}
    return Row(id_, what, **fields)


def _without_cache(id_: str, what: str, **more: Any) -> Row:
    """A row without a fault of AWS: requests may take as long as on a busy machine. The agent must
    request what a warm cache would contain, which proves that its cache was not usable.
    """
    return Row(id_, what, parameters={"api_timeout": "10s"}, uncached=True, **more)


_FIREWALL = "check the firewall of this node"
_SECURITY_GROUP = "check security group egress"
_INVALID = ("invalid reply, probably not from AWS API", "check parameter endpoint_url")
_OVERSIZED = ("oversized reply, probably not from AWS", "check parameter endpoint_url")
_AWS = ("internal fault of AWS", "check AWS Health")
# A name in no hosts file, which is no service's own name.
_UNKNOWN_ENDPOINT = {"endpoint_url": "https://{service}.{region}.nowhere.invalid"}
_TYPING_ERROR = {"endpoint_url": "https//vpce.example.com"}
_CHANGES = {"only": frozenset(("route53",)), "min_writes": 1}
_PENDING_S = 1.5
# With this delay, stale reads return the state before the first change after the rule was added.
_LONG_S = 3600

NOTHING = Row("none", "nothing is wrong")
ROWS = [
    NOTHING,
    _permanent(
        "N1",
        "connection refused",
        Rule(API, "refuse"),
        "cannot connect",
        _FIREWALL,
        # Refused connections all count as equal, although an agent makes different calls at once.
        max_attempts=40,
    ),
    _permanent("N2", "accepted and silent", Rule(API, "hang"), "does not answer", _SECURITY_GROUP),
    _permanent("N3", "reset in the body", Rule(API, "reset"), "AWS API broke", "check the NAT"),
    _temporary("N3-once", "reset in the body, once", Rule(API, "reset", count=1, of="reads")),
    Row(
        "N4",
        "name does not resolve",
        permanent=True,
        says=("cannot resolve", "check parameter endpoint_url"),
        warns=frozenset((STOP,)),
        timeout_ms=SHORT_MS,
        unreachable=True,
        parameters=_UNKNOWN_ENDPOINT,
    ),
    _permanent(
        "N4-fails",
        "name server fails",
        Rule("dns", "servfail"),
        "cannot resolve",
        "check parameter endpoint_url",
        unreachable=True,
        parameters=_UNKNOWN_ENDPOINT,
    ),
    _permanent(
        "N4-silent",
        "name server is silent",
        Rule("dns", "hang"),
        "DNS lookup of AWS API timed out",
        "check the DNS servers",
        unreachable=True,
        parameters=_UNKNOWN_ENDPOINT,
    ),
    _permanent(
        "N5",
        "bad certificate",
        Rule(API, "badcert"),
        "certificate",
        "; check parameter",
        unreachable=True,
        # Each handshake then parses the system's CA bundle, about 50 ms that no deadline interrupts.
        # Six at once on a busy machine may exceed the half second that SHORT_MS leaves to an agent.
        timeout_ms=TIMEOUT_MS,
        # Failed handshakes all count as equal, and a start makes about 50 in that time.
        max_attempts=120,
    ),
    _permanent(
        "N6",
        "a proxy's HTML",
        Rule(API, "html502"),
        "HTTP 502, probably from a proxy",
        "check the proxy",
    ),
    _temporary("N6-once", "a proxy's HTML, once", Rule(API, "html502", count=1, of="reads")),
    _permanent("P1", "truncated XML", Rule(API, "truncate"), *_INVALID),
    _permanent("P2", "wrong root", Rule(API, "wrongroot"), *_INVALID),
    _permanent(
        "P3",
        "answer of 100 MB",
        Rule(API, "huge", param=100),
        *_OVERSIZED,
    ),
    _permanent("P4-entities", "entity bomb", Rule(API, "bomb", param="entity"), *_INVALID),
    _permanent("P4-nesting", "nesting bomb", Rule(API, "bomb", param="nesting"), *_INVALID),
    _permanent(
        "P4-wide",
        "wide bomb",
        Rule(API, "bomb", param="wide"),
        *_OVERSIZED,
    ),
    _permanent("P5", "invalid UTF-8", Rule(API, "badutf8"), *_INVALID),
    _permanent("P6", "empty 200", Rule(API, "empty"), *_INVALID),
    _temporary("T1", "throttled twice", Rule(API, "throttle", count=2)),
    _permanent(
        "T2",
        "throttled for ever",
        Rule(API, "throttle"),
        "throttles this account",
        "use longer monitor intervals",
        # With pauses of 0.25, 0.5 and 1 s on average there are four attempts. A start backs off
        # twice, for its list and for its read by id, and makes six.
        max_attempts=12,
    ),
    _temporary("T3", "500, 503 and 500", Rule(API, "mix", count=3)),
    _permanent("T3-500", "500 for ever", Rule(API, "e500"), *_AWS),
    _permanent("T3-503", "503 for ever", Rule(API, "e503"), *_AWS),
    _permanent(
        "A1",
        "denied",
        Rule(API, "denied"),
        " {service}:",
        "; allow it ",
        start=DENIED,
    ),
    _temporary("A2-ahead", "AWS's clock ten minutes ahead", Rule(API, "skew", param=600)),
    _temporary("A2-behind", "AWS's clock ten minutes behind", Rule(API, "skew", param=-600)),
    _permanent(
        "A3",
        "signature refused",
        Rule(API, "badsig"),
        "AWS rejects the request signature",
        "look for a proxy that edits requests",
    ),
    _permanent("I1", "metadata: refused", Rule("imds", "refuse"), "cannot connect", _FIREWALL),
    _permanent("I2", "metadata: silent", Rule("imds", "hang"), "does not answer", _FIREWALL),
    _temporary("I3", "metadata: busy three times", Rule("imds", "e503", count=3)),
    _temporary("I4", "metadata: session token expired", Rule("imds", "e401", count=1)),
    _permanent(
        "I5",
        "metadata: disabled",
        Rule("imds", "e403"),
        "metadata service is disabled",
        "enable it in the metadata options",
    ),
    _permanent(
        "I6",
        "metadata: no role",
        Rule("imds", "norole"),
        "no IAM role on this instance",
        "attach an instance profile",
        of_metadata=False,
    ),
    Row(
        "C1",
        "cached credentials have expired",
        traces=("{expired}",),
        before=_expire_credentials,
    ),
    _temporary(
        "C2",
        "credentials rotate between two calls",
        Rule(API, "rotate", count=1),
        traces=("rotate", "{expired}"),
        min_calls=2,
    ),
    _temporary("C3-token", "credentials expire in flight", Rule(API, "expired", count=1)),
    _temporary("C3-request", "request expires in flight", Rule(API, "reqexpired", count=1)),
    Row(
        "S1",
        "reads lag behind what was written",
        (
            Rule(API, "stale", count=2, param=_LONG_S, of="reads"),
            Rule("imds", "stale", param=_LONG_S),
        ),
        of_metadata=True,
        traces=("stale",),
        never={RELOAD: "a reload has no older state to read"},
        only=frozenset(("ec2",)),
        before=_move_away,
        after=_bring_back,
    ),
    _temporary("S2", "PENDING for a while", Rule(API, "pending", param=_PENDING_S), **_CHANGES),
    _temporary(
        "S3",
        "PENDING for ever",
        Rule(API, "pending"),
        warns=frozenset((RELOAD, START)),
        timeout_ms=4000,
        **_CHANGES,
    ),
    _temporary("S4", "PriorRequestNotComplete twice", Rule(API, "prior", count=2), **_CHANGES),
    _temporary(
        "S5",
        "answer to a write lost",
        Rule(API, "lost", count=1, of="writes"),
        min_writes=1,
        warns=frozenset((STOP,)),
        # Writes that another region does not confirm are left to later monitors.
        warns_remote=frozenset((RELOAD,)),
    ),
    Row(
        "R1",
        "one of many tables refuses",
        losses=ONE_REFUSES,
        around=_losing(ONE_REFUSES),
        before=_refuse_one_table,
    ),
    _permanent(
        "R2",
        "a remote region dead",
        Rule(API, "hang", region=REMOTE),
        REMOTE,
        "does not answer",
        remote=True,
        start=OK,
        warns=frozenset((RELOAD, REPAIR, START)),
        timeout_ms=TIMEOUT_MS,
        parameters={"api_timeout": "3s"},
    ),
    *(
        Row(id_, what, losses=losses, around=_losing(losses))
        for id_, (what, losses) in LOSSES.items()
    ),
    Row(
        "E1",
        "one address of the endpoint is dead",
        around=dead_address.around,
        before=dead_address.before,
        ended_early=dead_address.unused,
    ),
    Row(
        "E2",
        "a warning whose cause has ended",
        before=_warn_before,
        logs=dict.fromkeys((MONITOR, DEEP), "active again without a fault"),
    ),
    Row(
        "W1",
        "typing error while it runs",
        misconfigured=True,
        parameters=_TYPING_ERROR,
        # A full exit reason has the value shortened, in favour of what is allowed.
        says=('endpoint_url="https//vpce.', '": allowed is '),
        never={VALIDATE: "a wrong value is refused before the first call"},
        start=WRONG,
    ),
    Row(
        "W1-lost",
        "typing error while it runs, and a real loss",
        losses=NOTICED_BY_ALL,
        around=_losing(NOTICED_BY_ALL),
        # The start on the other node uses the default.
        parameters={"on_unknown": "degrade"},
        warns=frozenset((START,)),
    ),
    _without_cache(
        "L1-full",
        "/run is full",
        cold=True,
        around=_of_little_room,
        before=_leave_no_room,
        ended_early=_cannot_write("No space left on device"),
    ),
    _without_cache(
        "L1-readonly",
        "/run is read-only",
        losses=READ_ONLY,
        around=_read_only,
        ended_early=_cannot_write("Read-only file system"),
    ),
    _without_cache(
        "L2-corrupt",
        "cache corrupt",
        # No cache entry contains this byte.
        before=_damage('printf "\\001" | dd of="$f" bs=1 seek=120 conv=notrunc'),
    ),
    _without_cache("L2-truncated", "cache truncated", before=_damage('truncate -s 100 "$f"')),
    _without_cache("L2-foreign", "cache owned by another", before=_damage('chown 65534 "$f"')),
    # With cold caches, so that the agent opens as many descriptors as possible.
    _without_cache("L3", "sixteen descriptors", cold=True, wrapper=("prlimit", "--nofile=16")),
]
