"""Checks the shippers that are programs: rsyslog, syslog-ng and Docker's splunk driver."""

import json
import os
import re
import shlex
import shutil
import socket
import subprocess
import tarfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from shipper_target import SENT_TIME, STORED_TIME, WRITE_KEY, Target, messages

DAEMONS = Path(os.environ["SYSLOG_DAEMONS"])


def write_syslog(target: Target, marker: str) -> Path:
    """Writes the messages in the format of RFC 5424, with the severity `err`."""
    path = target.folder / f"{marker}.log"
    path.write_text("".join(f"<11>1 {SENT_TIME} web-01 shop - - - {text}\n" for text in messages(marker)), encoding="utf-8")
    return path


@contextmanager
def running(command: list[str | Path], environment: dict[str, str]) -> Iterator[None]:
    with subprocess.Popen(command, env=os.environ | environment) as process:
        try:
            yield
        finally:
            process.terminate()


@contextmanager
def rsyslog(target: Target, marker: str, output: str) -> Iterator[None]:
    errors = target.folder / f"{marker}-errors.json"
    config = target.folder / f"{marker}.conf"
    config.write_text(
        f'global(workDirectory="{target.folder}" localHostname="web-01")\n'
        'module(load="imfile")\n'
        f'input(type="imfile" file="{write_syslog(target, marker)}" tag="shop" needParse="on")\n'
        + output.replace("/var/log/rsyslog-errors.json", str(errors))
    )
    modules = next(DAEMONS.glob("usr/lib/*/rsyslog"))
    with running([DAEMONS / "usr/sbin/rsyslogd", "-n", "-f", config, "-i", "NONE"], {"RSYSLOG_MODDIR": f"{modules}/"}):
        yield
    assert not errors.exists() or not errors.read_text(), errors.read_text()[:2000]


def check_rsyslog_defaults(target: Target) -> None:
    output = (
        'module(load="omelasticsearch")\n'
        f'action(type="omelasticsearch" server="127.0.0.1" serverport="{target.port}" uid="lynse" pwd="{WRITE_KEY}")\n'
    )
    with rsyslog(target, "rsyslogdefaults", output):
        target.verify("system", "rsyslogdefaults", {"_time": STORED_TIME, "host": "web-01"})


def check_rsyslog_guide(target: Target) -> None:
    with rsyslog(target, "rsyslogguide", target.guide("rsyslog")):
        target.verify("syslog", "rsyslogguide", {"_time": STORED_TIME, "host": "web-01", "_source": "shop", "level": "err"})


@contextmanager
def syslog_ng(target: Target, marker: str, output: str) -> Iterator[None]:
    config = target.folder / f"{marker}.conf"
    config.write_text(
        "@version: current\n"
        f'@include "{DAEMONS}/usr/share/syslog-ng/include/scl/elasticsearch/elastic-http.conf"\n'
        f'source s_src {{ file("{write_syslog(target, marker)}" flags(syslog-protocol) keep-hostname(yes)); }};\n' + output
    )
    libraries = DAEMONS / "usr/lib/syslog-ng"
    command: list[str | Path] = [DAEMONS / "usr/sbin/syslog-ng", "--foreground", "--stderr", "--no-caps", f"--cfgfile={config}"]
    command += [f"--module-path={next(libraries.glob('[0-9]*'))}"]
    command += [f"--{option}={target.folder / marker}.{option}" for option in ("persist-file", "pidfile", "control")]
    with running(command, {"LD_LIBRARY_PATH": str(libraries)}):
        yield


def check_syslog_ng_defaults(target: Target) -> None:
    options = f'url("{target.uri}/_bulk") index("ng") type("") user("lynse") password("{WRITE_KEY}")'
    with syslog_ng(target, "syslogngdefaults", f"log {{ source(s_src); destination {{ elasticsearch-http({options}); }}; }};\n"):
        # By default, syslog-ng sends whole seconds.
        target.verify("ng", "syslogngdefaults", {"_time": "2025-01-15T08:00:00Z", "host": "web-01"})


def check_syslog_ng_guide(target: Target) -> None:
    with syslog_ng(target, "syslogngguide", target.guide("syslog-ng")):
        target.verify("syslog", "syslogngguide", {"_time": STORED_TIME, "host": "web-01", "_source": "shop", "level": "err"})


@contextmanager
def cat_image(target: Target) -> Iterator[str]:
    """Builds an image from this machine's `cat` and its libraries, so that no registry is needed."""
    archive = target.folder / "cat.tar"
    with tarfile.open(archive, "w", dereference=True) as tar:
        for path in ["/bin/cat", *re.findall(r"/\S+", subprocess.check_output(["ldd", "/bin/cat"], text=True))]:
            tar.add(path)
    image = subprocess.check_output(["docker", "import", archive], text=True).strip()
    try:
        yield image
    finally:
        subprocess.run(["docker", "rmi", image], check=True, stdout=subprocess.DEVNULL)


def print_in_container(image: str, log_options: list[str], lines: list[str]) -> None:
    """Runs a container that prints the lines, with an empty line among them."""
    text = "\n".join([lines[0], "", *lines[1:], ""])
    command = ["docker", "run", "--rm", "--interactive", "--network=none", *log_options, image, "/bin/cat"]
    subprocess.run(command, input=text.encode(), check=True, stdout=subprocess.DEVNULL)


def check_docker(target: Target) -> None:
    if not shutil.which("docker") or subprocess.run(["docker", "info"], capture_output=True, check=False).returncode != 0:
        print("skipped: Docker's splunk driver, because no Docker daemon is running")
        return
    defaults = ["--log-driver=splunk", f"--log-opt=splunk-url={target.uri}", f"--log-opt=splunk-token={WRITE_KEY}"]
    guide = shlex.split(target.guide("Docker").replace("\\\n", " "))[2:-1]
    deliveries = [
        ("dockerinline", "main", defaults),
        ("dockerjson", "main", [*defaults, "--log-opt=splunk-format=json"]),
        ("dockerraw", "main", [*defaults, "--log-opt=splunk-format=raw"]),
        ("dockerguide", "docker", guide),
    ]
    with cat_image(target) as image:
        for marker, index, options in deliveries:
            start = time.time()
            host = {"host": socket.gethostname()}
            print_in_container(image, options, messages(f"{marker}text"))
            target.verify(index, f"{marker}text", host, since=start)
            lines = [json.dumps({"level": "error", "msg": text}, ensure_ascii=False) for text in messages(f"{marker}fields")]
            print_in_container(image, options, lines)
            target.verify(index, f"{marker}fields", host | {"level": "error"}, since=start)
