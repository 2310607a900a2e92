"""Asks a registry, with each tool of a release, whether it accepts the login and has the repositories.

The tools read their logins from different files. The questions only read, so a login that may not push passes.
"""

import re
import subprocess

REFUSED = re.compile(r"unauthorized|denied|forbidden|credential|authentication required|username/password", re.I)
UNREACHABLE = re.compile(r"dial tcp|x509:|HTTP response to HTTPS client")
# As ECR and Artifact Registry say it. Other registries create a repository at its first push.
NO_REPOSITORY = re.compile(r"does not exist in the registry|Repository \S+ not found")


def failure(*command: str) -> str:
    """The last line of a failed command's errors; empty if it succeeds."""
    done = subprocess.run(command, text=True, stdin=subprocess.DEVNULL, capture_output=True)
    return done.stderr.strip().rpartition("\n")[2] if done.returncode else ""


def access_problem(registry: str, version: str) -> str | None:
    """The first problem, with its remedy. That the version does not exist yet is none."""
    host, image, chart = registry.partition("/")[0], f"{registry}/berth", f"{registry}/charts/berth"
    for repository, tool, *arguments in [
        (image, "skopeo", "inspect", "--raw", f"docker://{image}:{version}"),
        (image, "cosign", "tree", f"{image}:{version}"),
        (chart, "helm", "show", "chart", f"oci://{chart}", "--version", version),
        (chart, "cosign", "tree", f"{chart}:{version}"),
        (chart, "skopeo", "inspect", "--raw", f"docker://{chart}:{version}"),
    ]:
        text = failure(tool, *arguments)
        if NO_REPOSITORY.search(text):
            return f"{repository} does not exist; create both {image} and {chart}\n  {text}"
        if UNREACHABLE.search(text):
            return f"{tool} cannot connect to {host}\n  {text}"
        if REFUSED.search(text):
            return (f"{tool} has no access to {repository}; log in with `cosign login {host}`, "
                    f"which skopeo and Helm also use\n  {text}")
    return None
