# SPDX-License-Identifier: GPL-2.0-or-later
"""Each check of cts/lint finds a bad example and accepts a good one."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
from lab.state import REPOSITORY
from lint import banned, csource, layers, logged, words

CTS = REPOSITORY / "cts"
LICENCE = f"/* {words.LICENCE} */\n"


def messages(check, name: str, text: str) -> list[str]:
    """Return a check's findings in one file, as "LINE: MESSAGE"."""
    return [f"{f.line}: {f.message}" for f in check({name: text})]


@pytest.mark.parametrize(
    ("name", "line", "message"),
    [
        ("common/base/x.c", '#include "aws/ec2.h"', 'common/base/ must not include "aws/ec2.h"'),
        ("common/base/x.h", '#include "aws/ec2.h"', 'common/base/ must not include "aws/ec2.h"'),
        ("common/aws/x.c", '# include "ocf/x.h"', 'common/aws/ must not include "ocf/x.h"'),
        ("common/ocf/x.c", '#include "vip/vip.h"', 'common/ocf/ must not include "vip/vip.h"'),
        ("common/aws/ec2.c", "#include <curl/curl.h>", "only http.c "),
        ("common/aws/http.h", "#include <curl/multi.h>", "only http.c "),
        ("agents/x/x.c", "#include <crm/common/util.h>", "no file may include <crm/common/util.h>"),
        ("common/ocf/x.h", "#include <crm/common/results.h>", "no header may include <crm/"),
        ("agents/x/x.c", '#include "../y/y.h"', 'agents/x/ must not include "../y/y.h"'),
        ("common/aws/ec2.c", '#include "call.h"', 'common/aws/ must not include "call.h"'),
        ("common/ocf/x.c", '#include "check/report.h"', "common/ocf/ must not include"),
        ("common/check/x.c", '#include "verdict/rules.h"', "common/check/ must not include"),
        ("agents/x/x.c", '#include "verdict/rules.h"', "agents/x/ must not include"),
        ("agents/ocf-aws/verdict/x.c", '#include "status/views.h"', "agents/ocf-aws/verdict/ must"),
        ("agents/ocf-aws/novel/x.c", "", "C source must be in"),
        ("common/novel.c", "", "C source must be in a layer of common/ or in agents/AGENT/"),
        ("common/novel/x.c", "", "C source must be in"),
    ],
)
def test_layers_bad_include_is_found(name: str, line: str, message: str) -> None:
    """There is one finding, at the right line."""
    (found,) = messages(layers.check, name, f"\n{line}\n")
    assert found.startswith(f"{2 if line else 1}: {message}")


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("common/base/state.c", '#include "base/state.h"\n#include "base/log.h"\n'),
        ("common/vip/vip.c", '#include "ocf/agent.h"\n#include "base/netif.h"\n'),
        ("common/aws/http.c", "#include <curl/curl.h>\n#include <string.h>\n"),
        ("common/ocf/x.c", "#include <crm/common/results.h>\n"),
        ("common/ocf/x.h", "#include <crm/common/agents.h>\n"),
        ("agents/x/x.c", '#include "ocf/agent.h"\n#include "vip/vip.h"\n#include "plan.h"\n'),
        ("common/base/error.c", '/* #include "ocf/agent.h" */\n// #include "aws/ec2.h"\n'),
        ("common/base/tests/test_error.c", '#include "ocf/agent.h"\n'),
        ("cts/x.py", '#include "novel.h"\n'),
    ],
)
def test_layers_good_include_passes(name: str, text: str) -> None:
    """There is no finding."""
    assert messages(layers.check, name, text) == []


@pytest.mark.parametrize(
    ("name", "text", "count"),
    [
        ("cts/lab/x.py", "from lab import y\n", 0),
        ("cts/lab/aws/x.py", "def f():\n    from harness.x import y\n", 1),
        ("cts/harness/x.py", "import lab.y\nimport harnessed\n", 0),
        ("cts/harness/x.py", "import faults\nfrom tools import x\n", 2),
        ("cts/tools/x.py", "import faults, lab\n", 0),
    ],
)
def test_imports_between_folders(name: str, text: str, count: int) -> None:
    """The lab imports no other folder, and shared modules do not import their users."""
    assert len(messages(layers.check_imports, name, text)) == count


@pytest.mark.parametrize("above", layers.LAYERS)
def test_layers_have_no_cycle(above: str) -> None:
    """Two layers never include each other."""
    for below in layers.LAYERS:
        both = [(above, below), (below, above)]
        found = [
            messages(layers.check, f"common/{user}/x.c", f'#include "{used}/y.h"\n')
            for user, used in both
        ]
        assert (found == [[], []]) == (above == below)


def test_layers_circle_of_modules_is_found() -> None:
    """A source and its header count as one, so the circle need not be one of headers."""
    files = {
        "common/aws/a.c": '#include "aws/a.h"\n#include "aws/b.h"\n',
        "common/aws/b.h": '#include "aws/c.h"\n',
    }
    assert not list(layers.check(files))
    (found,) = layers.check({**files, "common/aws/c.c": '#include "aws/a.h"\n'})
    assert "common/aws/a -> common/aws/b" in found.message


@pytest.mark.parametrize("name", sorted([*banned.BANNED, *banned.PARSERS]))
def test_banned_call_is_found(name: str) -> None:
    """Every call in the list is found, except in the file that may use it."""
    (found,) = messages(
        banned.check, "common/aws/x.c", f"int\nf(void)\n{{\n    {name} (a, b(1));\n}}\n"
    )
    assert found.startswith(f"4: {name}(): ")


@pytest.mark.parametrize(
    ("code", "message"),
    [
        ("void\nf(void)\n{\n    exit(1);\n}\n", "4: exit(): only main() may end the program"),
        ("int fd = open(path, O_RDONLY);\n", "1: open(): add CLOEXEC"),
        ("int fd = openat(dir,\n    name(1), O_RDONLY);\n", "1: openat(): add CLOEXEC"),
        ("void\nf(void)\n{\n    skip();\n}\n", "4: skip(): give the reason"),
        ("int fd = socket(AF_INET, SOCK_STREAM, 0); /* CLOEXEC */\n", "1: socket(): add"),
    ],
)
def test_banned_use_is_found(code: str, message: str) -> None:
    """Some calls depend on their arguments or place."""
    (found,) = messages(banned.check, "common/aws/x.c", code)
    assert found.startswith(message)


@pytest.mark.parametrize(
    ("name", "code"),
    [
        ("common/base/parse.c", "long v = strtol(text, &end, 10);\n"),
        ("agents/x/x.c", "int\nmain(void)\n{\n    exit(1);\n}\n"),
        ("common/aws/x.c", "int fd = open(path, O_RDONLY | O_CLOEXEC);\n"),
        (
            "common/aws/x.c",
            "s->open(x);\ns.exit(1);\nmy_system(1);\n_exit(1);\nsnprintf(a, 1, b);\n",
        ),
        ("common/aws/x.c", '/* system(1) */ log("popen(1) \\" exit(1)"); // atoi(1)\n'),
        ("cts/x.py", "os.system(1)\n"),
    ],
)
def test_banned_good_code_passes(name: str, code: str) -> None:
    """Members, comments, strings and longer names are not calls."""
    assert messages(banned.check, name, code) == []


@pytest.mark.parametrize("name", ["agents/drbd/x", "xml/monitoring/x.sh", "agents/steps/x.sh"])
def test_banned_return_without_status_is_found(name: str) -> None:
    script = "    return\nf || return 1\ncase $(f) in a) return ;; esac\n# They return\nf || return"
    found = messages(banned.check, name, script)
    assert found == [f"{line}: return: add the status" for line in (1, 3, 5)]


@pytest.mark.parametrize(
    ("code", "secret"),
    [
        ('log_debug("%s", session_token);', "session_token"),
        ('log_at(LOG_DEBUG, "%s",\n    buf_str(&r->body));', "body"),
        ('err_set(e, ERR_BUG, "%s", c->secret_access_key);', "secret_access_key"),
        ('err_advise(e, "use %s", password);', "password"),
        ('fprintf(stderr, "%s", string_to_sign);', "string_to_sign"),
        ('log_info("%s", result.authorization.data);', "authorization"),
        ("puts(canonical_request);", "canonical_request"),
    ],
)
def test_logged_secret_is_found(code: str, secret: str) -> None:
    """The words in a name decide."""
    (found,) = messages(logged.check, "common/aws/x.c", code)
    assert found.endswith(f'prints "{secret}", which may be a secret')


@pytest.mark.parametrize(
    "code",
    [
        'log_debug("no token in the body");',
        'log_debug("%zu bytes", body_len);',
        'err_set(e, ERR_BUG, "%d", TOKEN_MAX);',
        'log_debug("%s", region);  /* not the token */',
        "snprintf(out, size, fmt, token);",
        "use(token);",
    ],
)
def test_logged_harmless_passes(code: str) -> None:
    """Texts, sizes, constants and private output are accepted."""
    assert messages(logged.check, "common/aws/x.c", code) == []


@pytest.mark.parametrize(
    ("name", "text", "message"),
    [
        ("common/aws/x.c", "int x;\n", f'1: "{words.LICENCE}" is missing'),
        ("cts/x.py", f"\n\n\n# {words.LICENCE}\n", f'1: "{words.LICENCE}" is missing'),
        (
            "x.md",
            f"<!-- {words.LICENCE} -->\nsee /ho" + "me/me/x\n",
            "2: a path of a specific machine",
        ),
        ("x.c", LICENCE + "// TO" + "DO: later\n", "2: an unfinished note"),
        ("x.c", LICENCE + "<" * 7 + " HEAD\n", "2: a merge conflict"),
        ("x.c", LICENCE + "int x; \n", "2: trailing white space"),
    ],
)
def test_foreign_words_are_found(name: str, text: str, message: str) -> None:
    """There is one finding, at the right line."""
    (found,) = messages(words.check, name, text)
    assert found.startswith(message)


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("cts/x.py", f"#!/usr/bin/python3\n# {words.LICENCE}\n"),
        ("xml/iam/x.json", "{}\n"),
        ("COPYING", "any  \ntext\n"),
        ("x.mk", f"# {words.LICENCE}\n$(DESTDIR)/home/x /usr/share/root/x ../root/x\n"),
    ],
)
def test_words_good_file_passes(name: str, text: str) -> None:
    """Licences, formats without comments, and general paths are accepted."""
    assert messages(words.check, name, text) == []


def test_code_of_keeps_every_offset() -> None:
    """Lines and columns do not change."""
    text = 'a /* "x\n*/ "b\\"/*c" \'"\' // d\ne'
    code = csource.code_of(text)
    assert len(code) == len(text)
    assert code == "a      \n   \"      \" ' '     \ne"
    assert csource.code_of(text, keep_strings=True) == 'a      \n   "b\\"/*c" \'"\'     \ne'


@pytest.fixture
def repository(tmp_path: Path) -> Path:
    """Create an empty git repository."""
    subprocess.run(["git", "init", "-q", tmp_path], check=True)
    return tmp_path


def run(module: str, *arguments: str | Path) -> subprocess.CompletedProcess:
    """Run a command of cts/lint."""
    return subprocess.run(
        [sys.executable, "-m", module, *arguments],
        env={**os.environ, "PYTHONPATH": str(CTS)},
        capture_output=True,
        text=True,
        check=False,
    )


def test_command_names_file_and_line_and_fails(repository: Path) -> None:
    """Only tracked text files are checked, and make needs the exit code."""
    (repository / "common/base").mkdir(parents=True)
    (repository / "common/base/error.c").write_text(LICENCE + '\n#include "ocf/agent.h"\n')
    (repository / "untracked.c").write_text("int x;\n")
    (repository / "picture.png").write_bytes(b"\x89PNG\0\xff")
    subprocess.run(["git", "-C", repository, "add", "common", "picture.png"], check=True)
    done = run("lint", repository)
    assert (
        done.stdout
        == 'common/base/error.c:3: common/base/ must not include "ocf/agent.h"; allowed are base/\n'
    )
    assert done.returncode == 1


def test_command_passes_good_files(repository: Path) -> None:
    """The command prints nothing and returns 0."""
    (repository / "good.c").write_text(LICENCE)
    subprocess.run(["git", "-C", repository, "add", "good.c"], check=True)
    done = run("lint", repository)
    assert (done.stdout, done.stderr, done.returncode) == ("", "", 0)


def run_tidy(path: Path) -> subprocess.CompletedProcess:
    """Run clang-tidy with the repository's settings on one file."""
    (path.parent / ".clang-tidy").write_text((CTS.parent / ".clang-tidy").read_text())
    return run("lint.tidy", path, "--", "-std=gnu11")


def test_tidy_complains_about_bad_code(tmp_path: Path) -> None:
    """The settings find a common error, and the command fails."""
    source = tmp_path / "x.c"
    source.write_text(
        "int f(int a);\nint f(int a)\n{\n    if (a)\n        a = 1 / 0;\n    return a;\n}\n"
    )
    done = run_tidy(source)
    assert done.returncode == 1
    assert "readability-braces-around-statements" in done.stdout
    assert "core.DivideZero" in done.stdout


def test_tidy_is_silent_about_good_code(tmp_path: Path) -> None:
    """The command prints nothing and returns 0."""
    source = tmp_path / "x.c"
    source.write_text("int f(int a);\nint f(int a)\n{\n    return a + 1;\n}\n")
    done = run_tidy(source)
    assert (done.stdout, done.returncode) == ("", 0)
