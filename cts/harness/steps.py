# SPDX-License-Identifier: GPL-2.0-or-later
"""Single steps of agents/steps, which `ocf-aws apply` runs on the nodes."""

import shlex

from lab.state import REPOSITORY

STEPS = REPOSITORY / "agents/steps"
NO_CHANGE = "nothing to change"
# What each job says about itself; see agents/steps/run.
OF_JOB = "looking='' removing='' configured='' other_services='' changed='' prepared=yes\n"


def steps(*names: str, **variables: object) -> str:
    """Return a script that assigns variables, and then runs steps such as "disk-facts"."""
    head = "".join(f"{name}={shlex.quote(str(value))}\n" for name, value in variables.items())
    return head + "".join((STEPS / f"{name}.sh").read_text() for name in names)


def job(preparation: str, script: str, *, acts: bool = True) -> str:
    """Return a script that looks with some steps, and then acts on their plan, as `apply` does.

    It prints the plan, or NO_CHANGE. The preparation runs once, and may replace common functions.
    """
    return f"""{OF_JOB}{steps("plan")}
{preparation}
all_steps() {{
{script}
apply_plan
}}
job_plan=$(looking=yes; all_steps)
printf '%s\\n' "$job_plan" | sed -n 's/^[-+~] //p' >confirmed
[ -z "$job_plan" ] || printf '%s\\n' "$job_plan"
[ -s confirmed ] || echo {NO_CHANGE}
{"all_steps" * acts}
"""
